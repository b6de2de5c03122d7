package io.natrium.jetstream.shard;

import io.natrium.jetstream.time.Monotonic;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The right to work in a shard, which one thread has at a time: the shard's own, or a guest that
 * found the shard idle. The thread that makes the turn has it until {@link #start}. Thread: any.
 */
final class Turn {

  /** What the thread that has the turn does. */
  interface Work {

    /** Does what there is to do; gives whether there is more to do at once. Throws nothing. */
    boolean round(boolean isGuest);

    /** Whether something waits that a guest must not do. */
    boolean needsOwnThread();

    /** The ns from the last round until there is something to do. */
    long delay();
  }

  private final Work work;
  private final Thread thread;

  /** How often somebody asked for work since the last round; 0 if nobody has the turn. */
  private final AtomicInteger asked = new AtomicInteger(1);

  private volatile boolean isHanded;
  private volatile boolean isOpen = true;

  /** When the thread wakes up by itself, by {@code Monotonic.nanos()}. */
  private volatile long sleepsUntil;

  Turn(Work work, ThreadFactory threads) {
    this.work = work;
    thread = threads.newThread(this::live);
  }

  /** Starts the shard's own thread and hands it the turn. */
  void start() {
    thread.start();
    hand();
  }

  /**
   * Asks for a round. If another thread has the turn, that thread runs the round.
   *
   * @return whether the caller has the turn now; it must then {@link #hand}, {@link #release} or
   *     {@link #workAsGuest}
   */
  boolean ask() {
    return asked.getAndIncrement() == 0;
  }

  /** Hands the turn to the shard's own thread. */
  void hand() {
    isHanded = true;
    LockSupport.unpark(thread);
  }

  /** Gives up the turn without a round; hands it on if another thread has asked meanwhile. */
  void release() {
    if (!asked.compareAndSet(1, 0)) {
      hand();
    }
  }

  /** Runs one round only: other publishers could keep a guest from its connections without end. */
  void workAsGuest() {
    int seen = asked.get();
    if (work.round(true) || work.needsOwnThread() || !isOpen) {
      hand();
      return;
    }
    if (schedule()) {
      LockSupport.unpark(thread);
    }
    if (asked.addAndGet(-seen) != 0) {
      hand();
    }
  }

  /** Ends the shard's own thread. Called by who has the turn; nobody gets it any more. */
  void close() {
    isOpen = false;
    LockSupport.unpark(thread);
  }

  Thread thread() {
    return thread;
  }

  boolean isOpen() {
    return isOpen;
  }

  private void live() {
    while (isOpen) {
      if (isHanded) {
        isHanded = false;
        workUntilIdle();
      } else {
        long left = sleepsUntil - Monotonic.nanos();
        if (left > 0) {
          LockSupport.parkNanos(this, left);
        } else if (ask()) {
          workUntilIdle();
        } else {
          LockSupport.parkNanos(this, 1_000_000); // a guest is at work and will say when
        }
      }
    }
  }

  private void workUntilIdle() {
    while (isOpen) {
      int seen = asked.get();
      if (!work.round(false) && isOpen) {
        schedule();
        if (asked.addAndGet(-seen) == 0) {
          return;
        }
      }
    }
  }

  /** Sets when the shard's own thread wakes up; gives whether that is earlier than before. */
  private boolean schedule() {
    long wake = Monotonic.nanos() + work.delay();
    boolean isEarlier = wake - sleepsUntil < 0;
    sleepsUntil = wake;
    return isEarlier;
  }
}
