package io.natrium.jetstream.shard;

import io.natrium.jetstream.time.Monotonic;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The right to work in a shard, which one thread has at a time: the shard's own, a guest that found
 * the shard idle, or a stand-in while the own thread is in an fsync. The thread that makes the turn
 * has it until {@link #start}. Thread: any.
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

  /**
   * A timer may be so late while the own thread is away. Waking the stand-in each time costs more.
   */
  private static final long LOOK_NANOS = 20_000_000;

  private final Work work;
  private final Thread thread;

  /** Null where the log never waits for a disk. */
  private final Thread standIn;

  /** How often somebody asked for work since the last round; 0 if nobody has the turn. */
  private final AtomicInteger asked = new AtomicInteger(1);

  /** Whether the turn waits for the own thread or the stand-in to take it. */
  private final AtomicBoolean isHanded = new AtomicBoolean();

  /** Rises when the own thread leaves and when it returns, so it is odd while that is away. */
  private final AtomicLong trips = new AtomicLong();

  /** Whether the stand-in wakes up by itself. */
  private volatile boolean isLooking;

  /** The requests that the own thread's round answers. */
  private int served;

  private volatile boolean isOpen = true;

  /** When the thread wakes up by itself, by {@code Monotonic.nanos()}. */
  private volatile long sleepsUntil;

  Turn(Work work, ThreadFactory threads, boolean hasStandIn) {
    this.work = work;
    thread = threads.newThread(this::live);
    standIn = hasStandIn ? threads.newThread(this::standIn) : null;
  }

  /** Starts the shard's own thread and hands it the turn. */
  void start() {
    if (standIn != null) {
      standIn.start();
    }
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

  /** Hands the turn to the shard's own thread, or to the stand-in while that is away. */
  void hand() {
    isHanded.set(true);
    LockSupport.unpark(isAway() ? standIn : thread);
  }

  private boolean isAway() {
    return trips.get() % 2 == 1;
  }

  private boolean takeHanded() {
    return isHanded.get() && isHanded.compareAndSet(true, false);
  }

  boolean isStandIn() {
    return Thread.currentThread().equals(standIn);
  }

  boolean isOwnThread() {
    return thread.equals(Thread.currentThread());
  }

  /**
   * Gives up the turn for a blocking call at the end of a round, and returns with the turn unless
   * it has been closed. Thread: the own.
   */
  void leaveFor(Runnable call) {
    schedule();
    trips.incrementAndGet();
    if (asked.addAndGet(-served) != 0) {
      hand();
    } else if (!isLooking) {
      LockSupport.unpark(standIn);
    }
    served = 0;
    try {
      call.run();
    } finally {
      trips.incrementAndGet();
      if (!ask()) {
        while (isOpen && !takeHanded()) {
          LockSupport.park(this);
        }
      }
    }
  }

  private void standIn() {
    long lookedAt = 0;
    while (isOpen) {
      if (isAway() && (takeHanded() || (sleepsUntil - Monotonic.nanos() <= 0 && ask()))) {
        workWhileAway();
      } else if (isAway() || trips.get() != lookedAt) {
        lookedAt = trips.get();
        isLooking = true;
        LockSupport.parkNanos(this, LOOK_NANOS);
      } else if (isLooking) {
        isLooking = false; // and once more, for a trip that has relied on it
      } else {
        LockSupport.park(this);
      }
    }
  }

  private void workWhileAway() {
    while (isOpen && isAway()) {
      int seen = asked.get();
      // An own thread that is back waits for the turn, and its request may be among those seen.
      if (!work.round(false) && isOpen && isAway()) {
        schedule();
        if (asked.addAndGet(-seen) == 0) {
          return;
        }
      }
    }
    hand();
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
    LockSupport.unpark(standIn);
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
      if (takeHanded()) {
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
      served = asked.get();
      if (!work.round(false) && isOpen) {
        schedule();
        if (asked.addAndGet(-served) == 0) {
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
