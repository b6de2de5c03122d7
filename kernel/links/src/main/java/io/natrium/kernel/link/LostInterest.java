package io.natrium.kernel.link;

import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionIndex;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the interest of lost links from the indexes, which no match finds any more. Removes a
 * little and rests, because a thread that is busy for longer takes the processor from those that
 * serve clients. Owned by the thread of the executor.
 */
final class LostInterest {

  private static final Logger LOG = LoggerFactory.getLogger(LostInterest.class);

  /** Takes about ten microseconds. */
  private static final int LEAST_AT_ONCE = 16;

  /** However much is left, most of it goes within this number of steps. */
  private static final int STEPS = 4096;

  private static final long REST_MICROS = 200;

  private record Lost(SubscriptionIndex index, Iterator<SubscriptionEntry> entries) {}

  private final ScheduledExecutorService executor;
  private final Queue<Lost> lost = new ArrayDeque<>();
  private int left;

  LostInterest(ScheduledExecutorService executor) {
    this.executor = executor;
  }

  /** Takes over entries that nobody else changes. Thread: any. */
  void remove(SubscriptionIndex index, Collection<SubscriptionEntry> entries) {
    afterRest(
        () -> {
          boolean idle = lost.isEmpty();
          lost.add(new Lost(index, entries.iterator()));
          left += entries.size();
          if (idle) {
            removeSome();
          }
        });
  }

  private void removeSome() {
    int end = left - Math.max(LEAST_AT_ONCE, left / STEPS);
    while (left > end && !lost.isEmpty()) {
      Lost first = lost.element();
      if (first.entries().hasNext()) {
        SubscriptionEntry entry = first.entries().next();
        entry.end();
        first.index().remove(entry);
        left--;
      } else {
        lost.remove();
      }
    }
    if (!lost.isEmpty()) {
      afterRest(this::removeSome);
    }
  }

  private void afterRest(Runnable step) {
    try {
      executor.schedule(step, REST_MICROS, TimeUnit.MICROSECONDS);
    } catch (RejectedExecutionException ended) {
      LOG.trace("Lost interest ends with the server", ended);
    }
  }
}
