package io.natrium.http.wire;

import io.natrium.spi.memory.HeapSemaphore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A request's turn to fetch one large message. Readers wait for their turns, so that they do not
 * evict each other from the {@link BufferBudget}. A client that takes nothing while others wait is
 * closed. Owner: the request's loop, unless a method says otherwise.
 */
public final class Reservation {
  /** A link of 256 kbit/s carries more than two {@linkplain Response#SLICE slices} in it. */
  private static final Duration MAX_STALL = Duration.ofSeconds(5);

  /** The answer to a repeated get has another reply subject, and must still fit. */
  private static final int SLACK = 1 << 10;

  private final Exchange exchange;
  private final HeapSemaphore turns;
  private final Deadline stall;

  // guarded by this
  private HeapSemaphore.@Nullable Permit permit;
  private long bytes;
  private boolean isEnded;

  Reservation(Exchange exchange) {
    this.exchange = exchange;
    turns = exchange.connection().budget().turns();
    stall = new Deadline(exchange.loop(), this::onStall);
  }

  /** The size of the message that it has the turn for, 0 for none. Thread: any. */
  public synchronized long bytes() {
    return permit != null && permit.isGranted() ? bytes : 0;
  }

  /**
   * Whether it has the turn for a size, or gets it at once. If not, it keeps its place in the queue
   * for {@link #await}. Thread: any.
   */
  public boolean ask(long size) {
    HeapSemaphore.Permit former;
    synchronized (this) {
      if (isEnded || (permit != null && size <= bytes)) {
        return !isEnded && bytes() > 0;
      }
      former = permit;
      bytes = size + SLACK;
      permit = turns.acquire(bytes);
    }
    if (former != null) {
      former.close();
    }
    return bytes() > 0;
  }

  /** Completes when it has the turn for a size. */
  public CompletableFuture<Void> await(long size) {
    ask(size);
    HeapSemaphore.Permit asked = permit();
    CompletableFuture<Void> turn =
        asked == null ? Stages.done() : asked.whenGranted().toCompletableFuture();
    return turn.handleAsync(
        (granted, closed) -> {
          exchange.checkNotAborted();
          return null;
        },
        exchange.loop());
  }

  private synchronized HeapSemaphore.@Nullable Permit permit() {
    return permit;
  }

  /** Leaves to others what the message has turned out not to need. */
  public void shrinkTo(long size) {
    HeapSemaphore.Permit held;
    synchronized (this) {
      held = permit;
      bytes = Math.min(bytes, size);
    }
    if (held != null) {
      held.shrinkTo(size);
    }
  }

  /** Ends the turn, or the wait for it. */
  public void release() {
    HeapSemaphore.Permit held;
    synchronized (this) {
      held = permit;
      permit = null;
    }
    if (held != null) {
      stall.cancel();
      held.close();
    }
  }

  /** Releases it for good. */
  void end() {
    synchronized (this) {
      isEnded = true;
    }
    release();
  }

  /** The client is given more bytes. */
  void progressed() {
    if (bytes() > 0) {
      stall.set(MAX_STALL);
    }
  }

  private void onStall() {
    if (turns.hasWaiters() && exchange.response().isStalled()) {
      exchange.abort(BufferBudget.full());
    } else {
      progressed();
    }
  }
}
