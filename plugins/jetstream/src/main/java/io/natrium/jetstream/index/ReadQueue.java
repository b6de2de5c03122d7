package io.natrium.jetstream.index;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes the waiting readers of a shard. One whose load has ended goes on at once, before another
 * load can evict what it needs. Those that have used up their slice of work take turns, a few in
 * each round. Owner: the shard.
 */
@NullMarked
public final class ReadQueue {

  /** The work of one slice. A step is a look at one index entry, a few ns in compiled code. */
  public static final long SLICE_STEPS = 1 << 17;

  private static final int SLICES_PER_ROUND = 4;
  private static final Logger LOG = LoggerFactory.getLogger(ReadQueue.class);

  private final Executor nextRound;
  private final ArrayDeque<Waiter> deferred = new ArrayDeque<>(0);
  private boolean isScheduled;

  public ReadQueue(Executor nextRound) {
    this.nextRound = nextRound;
  }

  /** Resumes a reader in a later round, unless it is waiting already. */
  public void defer(Waiter waiter) {
    if (!waiter.isWaiting()) {
      waiter.suspend();
      deferred.add(waiter);
      schedule();
    }
  }

  /** Whether a reader that is deferred now has to wait for several rounds. */
  boolean isBacklogged() {
    return deferred.size() >= 2 * SLICES_PER_ROUND;
  }

  static void resume(Waiter waiter) {
    try {
      waiter.resume();
    } catch (RuntimeException e) {
      LOG.error("A reader of stored messages failed", e); // the others must still be resumed
    }
  }

  private void schedule() {
    if (!isScheduled && !deferred.isEmpty()) {
      isScheduled = true;
      nextRound.execute(this::run);
    }
  }

  private void run() {
    for (int left = Math.min(SLICES_PER_ROUND, deferred.size()); left > 0; left--) {
      resume(deferred.remove());
    }
    isScheduled = false;
    schedule();
  }
}
