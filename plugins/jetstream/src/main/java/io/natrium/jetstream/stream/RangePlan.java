package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.Waiter;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Removes the messages of a copy on standby that its origin no longer has. Owner: the shard. */
@NullMarked
public final class RangePlan implements RemovalPlan {
  private final Stream stream;
  private final String origin;
  private final long[] ranges;
  private final MessageIndex.Entry entry = new MessageIndex.Entry();
  private int range;
  private long next;

  /** Plans for the first and the last sequence of each range, ascending. */
  public RangePlan(Stream stream, String origin, long[] ranges) {
    this.stream = stream;
    this.origin = origin;
    this.ranges = ranges.clone();
  }

  @Override
  public boolean next(LongConsumer batch, Waiter waiter) {
    Standby.requireCopyOf(origin, stream.config()); // it may have been opened since the last batch
    int count = 0;
    while (count < BATCH && range < ranges.length) {
      next = Math.max(next, ranges[range]);
      Lookup found = stream.messages().queries().next(next, ranges[range + 1], entry, waiter);
      if (found == Lookup.PENDING) {
        return true;
      } else if (found == Lookup.ABSENT) {
        range += 2;
      } else {
        batch.accept(entry.sequence);
        next = entry.sequence + 1;
        count++;
      }
    }
    return count > 0;
  }
}
