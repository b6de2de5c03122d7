package io.natrium.jetstream.shard;

import io.natrium.jetstream.time.Monotonic;
import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.RecordLog;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the shard's own thread run the fsync of a publisher who is alone, which saves two changes of
 * threads for each message. Others must not pay for that: when a message has had to wait, fsyncs go
 * to the workers for a while, and when one stalls, a worker runs the shard's rounds until it ends.
 *
 * <p>Owner: the shard's own thread.
 */
final class InlineFsync {

  private static final Logger LOG = LoggerFactory.getLogger(InlineFsync.class);

  /** An fsync stalls if two looks in a row find it. */
  private static final long LOOK_MILLIS = 20;

  /** The pause after an fsync that has held up others, as a multiple of its duration. */
  private static final long PAUSE_FACTOR = 200;

  private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  // Values of phase while a worker stands in.
  private static final long REPLACED = -1;
  private static final long RETURNED = -2;

  private final ScheduledExecutorService workers;
  private final BooleanSupplier round;
  private final BooleanSupplier hasMessages;
  private final Executor blocking = this::block;
  private final AtomicBoolean isWatched = new AtomicBoolean();

  /** Rises at the start and the end of each fsync, so it is odd during one. */
  private final AtomicLong phase = new AtomicLong();

  /** What the commit of this round has left, else null. */
  private DeferredFsync deferred;

  private long pausedUntil = Monotonic.nanos();

  /**
   * Begins.
   *
   * @param workers null for a log without fsyncs
   * @param round runs a round of the shard and throws nothing; gives whether there is more to do
   * @param hasMessages whether messages wait for the shard
   */
  InlineFsync(
      ScheduledExecutorService workers, BooleanSupplier round, BooleanSupplier hasMessages) {
    this.workers = workers;
    this.round = round;
    this.hasMessages = hasMessages;
  }

  /** Commits in a round, which must end with {@link #endRound}. Thread: the one that runs it. */
  void commit(RecordLog log) {
    if (workers != null
        && deferred == null
        && Monotonic.nanos() - pausedUntil >= 0
        && !workers.isShutdown()) {
      deferred = log.commitAndDefer();
    } else {
      log.commit();
    }
  }

  /** Whether a worker runs the rounds. Thread: the one that runs a round. */
  boolean isStalled() {
    return phase.get() < 0;
  }

  /** Runs the fsync that a commit has left: here, unless the shard has other work. */
  void endRound(boolean isBusy) {
    DeferredFsync fsync = deferred;
    if (fsync == null) {
      return;
    }
    deferred = null;
    if (isBusy || hasMessages.getAsBoolean()) {
      fsync.start();
    } else {
      fsync.await(blocking);
    }
  }

  private void block(Runnable fsync) {
    long began = Monotonic.nanos();
    long during = phase.incrementAndGet();
    boolean wasReplaced;
    try {
      watch();
      fsync.run();
    } finally {
      wasReplaced = !phase.compareAndSet(during, during + 1);
      if (wasReplaced) {
        takeOver();
      }
    }
    if (wasReplaced || hasMessages.getAsBoolean()) {
      long now = Monotonic.nanos();
      pausedUntil = now + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (now - began));
    }
  }

  private void takeOver() {
    phase.set(RETURNED);
    while (phase.get() == RETURNED) {
      LockSupport.parkNanos(this, POLL_NANOS);
    }
  }

  /** Thread: also a worker. */
  private void watch() {
    if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
      lookLater(phase.get());
    }
  }

  private void lookLater(long seen) {
    try {
      workers.schedule(() -> look(seen), LOOK_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException ending) {
      LOG.trace("An fsync is not watched", ending);
    }
  }

  /** On a worker. The looks end when there was no fsync since the last one. */
  private void look(long seen) {
    long now = phase.get();
    if (now != seen) {
      lookLater(now);
      return;
    }
    if (now % 2 == 1 && phase.compareAndSet(now, REPLACED)) {
      standIn(now + 1);
    }
    isWatched.set(false);
    if (phase.get() != seen) {
      watch(); // one may have begun that has relied on this look
    }
  }

  private void standIn(long ended) {
    while (phase.get() == REPLACED) {
      if (!round.getAsBoolean()) {
        LockSupport.parkNanos(this, POLL_NANOS);
      }
    }
    phase.set(ended);
  }
}
