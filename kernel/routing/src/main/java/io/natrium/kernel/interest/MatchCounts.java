package io.natrium.kernel.interest;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/** Counts the lookups in an index that the caches of the loops could not spare it. Thread: any. */
public final class MatchCounts {
  private final LongAdder matches = new LongAdder();
  private final LongAdder receivers = new LongAdder();
  private final LongAccumulator most = new LongAccumulator(Math::max, 0);

  void matched(int found) {
    matches.increment();
    receivers.add(found);
    most.accumulate(found);
  }

  public long matches() {
    return matches.sum();
  }

  /** The subscriptions that all lookups together found. */
  public long receivers() {
    return receivers.sum();
  }

  /** The most subscriptions that one lookup found. */
  public long maxFanOut() {
    return most.get();
  }
}
