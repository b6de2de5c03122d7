package io.natrium.jetstream.consumer.filter;

import java.util.Arrays;
import java.util.List;

/**
 * The messages that limits have removed from under the consumers of one filter. They are counted in
 * batches as long as the list of consumers, so that a removal does not cost a step for each
 * consumer. Owner: the shard.
 */
final class Evictions {

  private static final int MIN_BATCH = 8;
  private static final long[] NONE = {};

  private long[] batch = NONE;
  private int size;
  private long highest;
  private long total;

  /** How many there have been. */
  long total() {
    return total;
  }

  void add(long sequence, List<Member> members) {
    if (size == batch.length) {
      flush(members);
    }
    batch[size++] = sequence;
    highest = Math.max(highest, sequence);
    total++;
  }

  /** Counts those from a sequence on that came after the {@link #total} was {@code seen}. */
  int count(long seen, long from) {
    int found = 0;
    for (int at = size - (int) (total - seen); at < size && from <= highest; at++) {
      found += batch[at] >= from ? 1 : 0;
    }
    return found;
  }

  private void flush(List<Member> members) {
    // Those that have counted a part of the batch need it in its order.
    for (int i = 0; i < members.size(); i++) {
      Upcoming each = members.get(i).upcoming();
      if (each.evictionsSeen() > total - size) {
        each.countMissed();
      }
    }
    Arrays.sort(batch);
    for (int i = 0; i < members.size(); i++) {
      Upcoming each = members.get(i).upcoming();
      if (each.evictionsSeen() < total) {
        int at = Arrays.binarySearch(batch, each.needsAllFrom());
        each.addMissed(size - (at < 0 ? -at - 1 : at));
      }
    }
    if (batch.length < Math.max(MIN_BATCH, members.size())) {
      batch = new long[Math.max(MIN_BATCH, 2 * members.size())];
    }
    size = 0;
    highest = 0;
  }
}
