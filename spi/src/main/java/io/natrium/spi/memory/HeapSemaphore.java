package io.natrium.spi.memory;

import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A fair, asynchronous semaphore over bytes, for work that copies large messages and can wait for
 * its memory. A permit for more than the limit is granted while no other is held. Thread: any.
 *
 * @since 1.5
 */
@Stable
public final class HeapSemaphore {
  private final LongSupplier limit;
  private final LongConsumer counter;

  /** Its lock guards the semaphore and all its permits. */
  private final SequencedSet<Permit> waiting = new LinkedHashSet<>();

  private long held;

  /** Makes one that has the limit of a meter, and counts its permits there. */
  public HeapSemaphore(HeapMeter meter) {
    limit = meter::limit;
    counter = meter::add;
  }

  /** Makes one whose holders count their bytes themselves. */
  public HeapSemaphore(LongSupplier limit) {
    this.limit = limit;
    counter = bytes -> {};
  }

  /** Asks for bytes, behind those who wait already. Close the permit, granted or not. */
  public Permit acquire(long bytes) {
    Permit permit = new Permit(bytes);
    change(() -> waiting.add(permit));
    return permit;
  }

  /** Bytes of the permits that are granted. */
  public long held() {
    synchronized (waiting) {
      return held;
    }
  }

  /** Whether a permit waits for those that are held. */
  public boolean hasWaiters() {
    synchronized (waiting) {
      return !waiting.isEmpty();
    }
  }

  /** Makes a change under the lock, and tells those who have room then outside of it. */
  private void change(Runnable change) {
    List<Permit> granted = new ArrayList<>();
    synchronized (waiting) {
      change.run();
      while (!waiting.isEmpty()
          && (held == 0 || held + waiting.getFirst().wanted <= limit.getAsLong())) {
        Permit next = waiting.removeFirst();
        next.isGranted = true;
        next.hold(next.wanted);
        granted.add(next);
      }
    }
    granted.forEach(permit -> permit.grant.complete(null));
  }

  /** A place in the queue, and then the bytes. Thread: any. */
  public final class Permit implements Registration {
    private final CompletableFuture<Void> grant = new CompletableFuture<>();
    private final long wanted;
    private long bytes;
    private volatile boolean isGranted;

    private Permit(long wanted) {
      this.wanted = wanted;
    }

    private void hold(long now) {
      held += now - bytes;
      counter.accept(now - bytes);
      bytes = now;
    }

    /** Whether its wait is over. */
    public boolean isGranted() {
      return isGranted;
    }

    /**
     * Completes on the thread that makes the room, so go on with an executor. It is cancelled if
     * the permit is closed first.
     */
    public CompletionStage<Void> whenGranted() {
      return grant.minimalCompletionStage();
    }

    /** Gives back what it holds beyond so many bytes. */
    public void shrinkTo(long needed) {
      change(() -> hold(Math.min(bytes, needed)));
    }

    /** Gives its bytes back, or leaves the queue. */
    @Override
    public void close() {
      change(
          () -> {
            waiting.remove(this);
            hold(0);
          });
      grant.cancel(false);
    }
  }
}
