package io.natrium.kernel.link;

import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionIndex;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Subscriptions that the server makes for one request of another server. Bounded in number and
 * time. Thread: any.
 */
final class PassingInterest {

  private static final Logger LOG = LoggerFactory.getLogger(PassingInterest.class);
  private static final int MOST = 1 << 16;

  private final ScheduledExecutorService timers;
  private final long nanos;
  private final AtomicInteger count = new AtomicInteger();

  PassingInterest(ScheduledExecutorService timers, long nanos) {
    this.timers = timers;
    this.nanos = nanos;
  }

  /** Adds a subscription and removes it when its time is over. Does nothing beyond the limit. */
  void add(SubscriptionEntry entry, SubscriptionIndex index) {
    if (count.get() >= MOST) {
      return;
    }
    count.incrementAndGet();
    index.add(entry);
    try {
      timers.schedule(() -> remove(entry), nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      LOG.trace("The subscription ends with the server", ended);
    }
  }

  private void remove(SubscriptionEntry entry) {
    count.decrementAndGet();
    entry.leave();
    entry.disown();
  }
}
