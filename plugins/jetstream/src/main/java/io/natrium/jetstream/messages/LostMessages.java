package io.natrium.jetstream.messages;

import io.natrium.shared.raft.Group;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The sequences of a stream that damage has taken, as far as this run of the server has noticed
 * (JS-069). Owner: the shard.
 */
public final class LostMessages {

  private static final int MOST_RANGES = 10_000;
  private static final int MOST_LISTED = 10_000;
  private static final int MOST_PRINTED = 20;

  /** From the first sequence to the last. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  /** Null unless the stream is replicated. */
  private Group group;

  private long unlocated;

  /** How many more messages are lost whose sequences are not known. */
  public long unlocated() {
    return unlocated;
  }

  /** Says how many messages are lost in all. A checkpoint counts them, but lists no sequences. */
  public void total(long count) {
    long located =
        ranges.entrySet().stream().mapToLong(range -> range.getValue() - range.getKey() + 1).sum();
    unlocated = Math.max(0, count - located);
  }

  /** Counts a message that another replica has supplied for a gap. Precedes {@link #remove}. */
  public void gapFilled(long sequence) {
    Map.Entry<Long, Long> range = ranges.floorEntry(sequence);
    if (unlocated > 0 && (range == null || range.getValue() < sequence)) {
      unlocated--;
    }
  }

  /** Adds sequences; true if they begin a range. */
  public boolean add(long from, long to) {
    if (group != null) {
      group.damaged();
    }
    Map.Entry<Long, Long> before = ranges.floorEntry(from);
    if (before != null && before.getValue() >= from - 1) {
      ranges.put(before.getKey(), Math.max(before.getValue(), to));
      return false;
    }
    return ranges.size() < MOST_RANGES && ranges.put(from, to) == null;
  }

  /** Passes the first and the last sequence of each range. */
  public void forEach(BiConsumer<Long, Long> each) {
    ranges.forEach(each);
  }

  /** Forgets a sequence that another replica has supplied. */
  public void remove(long sequence) {
    for (var range = ranges.floorEntry(sequence);
        range != null && range.getValue() >= sequence;
        range = ranges.floorEntry(sequence)) {
      ranges.remove(range.getKey());
      if (range.getKey() < sequence) {
        ranges.put(range.getKey(), sequence - 1);
      }
      if (range.getValue() > sequence) {
        ranges.merge(sequence + 1, range.getValue(), Math::max);
      }
    }
  }

  /** Forgets all, because another replica supplies them. */
  public void clear() {
    ranges.clear();
    unlocated = 0;
  }

  /** Tells a group of each loss, so that it fetches the messages. */
  public void repairBy(Group replicas) {
    group = replicas;
  }

  boolean awaitsRepair() {
    return group != null && group.isDamaged();
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** The first sequences, ascending. */
  public List<Long> listed() {
    return ranges.isEmpty()
        ? List.of()
        : ranges.entrySet().stream()
            .flatMapToLong(range -> LongStream.rangeClosed(range.getKey(), range.getValue()))
            .limit(MOST_LISTED)
            .distinct()
            .boxed()
            .toList();
  }

  /** The first ranges, for the log. */
  @Override
  public String toString() {
    return ranges.entrySet().stream()
        .limit(MOST_PRINTED)
        .map(range -> range.getKey() + " to " + range.getValue())
        .collect(Collectors.joining(", ", "", ranges.size() > MOST_PRINTED ? " and more" : ""));
  }
}
