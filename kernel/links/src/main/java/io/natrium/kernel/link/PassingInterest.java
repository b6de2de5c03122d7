package io.natrium.kernel.link;

import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Subscriptions that the server makes for one request of another server. Bounded in number, bytes
 * and time. Thread: any.
 */
final class PassingInterest {

  private static final Logger LOG = LoggerFactory.getLogger(PassingInterest.class);
  private static final int MOST = 1 << 16;

  /** Bytes of a subscription with its receiver and its timer, beside the subject. */
  private static final int OVERHEAD = 500;

  private final ScheduledExecutorService timers;
  private final long nanos;
  private final HeapMeter heap;
  private final Set<SubscriptionEntry> entries = ConcurrentHashMap.newKeySet();

  PassingInterest(ScheduledExecutorService timers, long nanos, MemoryBudget memory) {
    heap = memory.meter("passing_interest", HeapMeter.Kind.TRANSIENT, memory.total() / 8);
    this.timers = timers;
    this.nanos = nanos;
  }

  /** Adds a subscription and removes it when its time is over. Does nothing beyond the limit. */
  void add(SubscriptionEntry entry, SubscriptionIndex index) {
    if (entries.size() >= MOST || !heap.tryAdd(weight(entry))) {
      return;
    }
    index.add(entry);
    entries.add(entry);
    try {
      timers.schedule(() -> remove(entry), nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      LOG.trace("The subscription ends with the server", ended);
    }
  }

  private static long weight(SubscriptionEntry entry) {
    return (long) OVERHEAD + entry.subjectBytes().length;
  }

  /** Removes those of a link that has ended, which would take messages from its successor. */
  void removeAll(LinkSession link) {
    entries.stream().filter(entry -> entry.owner() == link).forEach(this::remove);
  }

  private void remove(SubscriptionEntry entry) {
    if (entries.remove(entry)) {
      heap.add(-weight(entry));
      entry.leave();
      entry.disown();
    }
  }
}
