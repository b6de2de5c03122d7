package io.natrium.kernel.session;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory for unfinished input of all clients, since each may begin a message of the largest
 * size and stop there.
 *
 * <p>Half of the budget is for large messages. One that finds no room waits, with the reads of its
 * client; meanwhile clients that make no progress are closed, the oldest first. The other half is
 * for small messages and does not make anyone wait: over it the same clients are closed, and far
 * over it the oldest in any case. Thread: any.
 */
public final class InputBudget {

  /** The largest message that takes what it needs without waiting. */
  static final int SMALL = 1 << 16;

  /**
   * While a message waits the budget is checked every 50 ms. After a longer pause the whole process
   * may have stopped, for which no client is to blame.
   */
  private static final long GAP = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(20);

  private final HeapMeter meter;
  private final long largest;
  private final AtomicLong large = new AtomicLong();
  private final AtomicLong small = new AtomicLong();
  private final AtomicInteger waiting = new AtomicInteger();
  private final Set<InputShare> shares = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean looking = new AtomicBoolean();
  private volatile long lookedAt = System.nanoTime() - PAUSE;

  // Of whoever looks.
  private boolean lastsTurn;
  private long steadyFrom;

  public InputBudget(MemoryBudget memory) {
    meter = meterOf(memory);
    largest = memory.total() / 3;
  }

  /** The share of the messages that clients and links have sent in part. */
  public static HeapMeter meterOf(MemoryBudget memory) {
    return memory.meter("input", HeapMeter.Kind.TRANSIENT, memory.total() / 4);
  }

  /** True if the heap is large enough for a message at all. */
  boolean fits(long bytes) {
    return bytes <= largest;
  }

  /** Takes room for a large message, if there is some and no other message waits. */
  boolean take(long bytes) {
    if (waiting.get() > 0) {
      return false;
    }
    if (large.addAndGet(bytes) <= meter.limit() / 2) {
      meter.add(bytes);
      return true;
    }
    large.addAndGet(-bytes);
    return false;
  }

  /** Takes room for a large message in any case. */
  void force(long bytes) {
    meter.add(bytes);
    large.addAndGet(bytes);
  }

  void free(long bytes) {
    meter.add(-bytes);
    large.addAndGet(-bytes);
    if (waiting.get() > 0) {
      look();
    }
  }

  /** Adds the bytes of small messages; negative to remove them. */
  void useSmall(long more) {
    meter.add(more);
    long now = small.addAndGet(more);
    if (more > 0
        && now > meter.limit() / 2
        && (now > meter.limit() || System.nanoTime() - lookedAt > PAUSE)) {
      look();
    }
  }

  /** True if small messages use so much that there must not be more. */
  boolean isOver() {
    return small.get() > meter.limit() + meter.limit() / 2;
  }

  /** True if small messages use half of what they may before clients are closed. */
  boolean isCrowded() {
    return small.get() > meter.limit() / 4;
  }

  void enter(InputShare share) {
    shares.add(share);
  }

  void leave(InputShare share) {
    shares.remove(share);
  }

  /** Counts messages that wait for room. */
  void waits(int more) {
    waiting.addAndGet(more);
  }

  /** Grants room to waiting messages, the oldest first, and closes those that block them. */
  void look() {
    if (looking.compareAndSet(false, true)) {
      try {
        long now = System.nanoTime();
        if (now - lookedAt > GAP) {
          steadyFrom = now;
        }
        lookedAt = now;
        distribute(now);
      } finally {
        looking.set(false);
      }
    }
  }

  private void distribute(long now) {
    List<InputShare> oldest = new ArrayList<>();
    Deque<InputShare> waiters = new ArrayDeque<>();
    long lacking = 0;
    long excess = small.get() - meter.limit() / 2;
    boolean active = false;
    for (InputShare share : shares) {
      if (share.bytes() == 0 && share.wanted() == 0 && !share.isLarge()) {
        continue; // closing it would free nothing
      }
      if (!share.isGivenUp()) {
        oldest.add(share);
      } else if (share.isLarge()) {
        lacking -= share.bytes();
      } else {
        excess -= share.bytes();
      }
    }
    // Their loops may change the times meanwhile, which a sort must not see.
    Map<InputShare, Long> ages = new IdentityHashMap<>();
    oldest.forEach(share -> ages.put(share, share.since() - now));
    oldest.sort(Comparator.comparing(ages::get));
    for (InputShare share : oldest) {
      if (share.wanted() > 0) {
        waiters.add(share);
      } else {
        active |= share.isLarge();
      }
    }
    lacking += grant(waiters, active);
    for (InputShare share : oldest) {
      boolean waits = share.wanted() > 0;
      if (share.isLarge() && !waits) {
        if (lacking > 0 && share.stands(now, steadyFrom)) {
          lacking -= share.bytes();
          share.giveUp();
        }
      } else if (excess > meter.limit() / 2
          || (excess > 0 && !waits && share.stands(now, steadyFrom))) {
        excess -= share.bytes();
        share.giveUp();
      }
    }
  }

  /**
   * Grants room to those that fit, or to one if no other makes progress: in turns the oldest and
   * the newest, since many stalled ones may be before it. Returns the bytes that the others lack.
   */
  private long grant(Deque<InputShare> waiters, boolean active) {
    boolean goesOn = active;
    while (!waiters.isEmpty()) {
      InputShare next = lastsTurn ? waiters.pollLast() : waiters.pollFirst();
      if (goesOn && large.get() + next.wanted() > meter.limit() / 2) {
        waiters.add(next);
        break;
      }
      goesOn = true;
      next.grant();
      lastsTurn = !lastsTurn;
    }
    long lacking = 0;
    for (InputShare share : waiters) {
      lacking += share.wanted();
    }
    return lacking;
  }
}
