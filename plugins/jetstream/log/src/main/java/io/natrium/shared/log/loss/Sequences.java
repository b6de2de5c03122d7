package io.natrium.shared.log.loss;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A set of sequences, as ranges that may come in any order. Belongs to one thread. */
public final class Sequences {

  private static final int MAX_PRINTED = 20;

  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  /** Adds a range, unless it is empty. */
  public Sequences add(long from, long to) {
    if (from <= to) {
      long first = from;
      long last = to;
      for (var near = ranges.floorEntry(to == Long.MAX_VALUE ? to : to + 1);
          near != null && near.getValue() >= from - 1;
          near = ranges.lowerEntry(near.getKey())) {
        first = Math.min(first, near.getKey());
        last = Math.max(last, near.getValue());
        ranges.remove(near.getKey());
      }
      ranges.put(first, last);
    }
    return this;
  }

  /** Removes a range. */
  public void remove(long from, long to) {
    for (var range = ranges.floorEntry(to);
        range != null && range.getValue() >= from;
        range = ranges.floorEntry(to)) {
      ranges.remove(range.getKey());
      if (range.getKey() < from) {
        ranges.put(range.getKey(), from - 1);
      }
      if (range.getValue() > to) {
        ranges.put(to + 1, range.getValue());
      }
    }
  }

  public boolean contains(long sequence) {
    Map.Entry<Long, Long> range = ranges.floorEntry(sequence);
    return range != null && range.getValue() >= sequence;
  }

  /** Passes the first and the last sequence of each range, ascending. */
  public void forEach(BiConsumer<Long, Long> each) {
    ranges.forEach(each);
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  public int rangeCount() {
    return ranges.size();
  }

  public long count() {
    long count = 0;
    for (Map.Entry<Long, Long> range : ranges.entrySet()) {
      count += range.getValue() - range.getKey() + 1;
    }
    return count;
  }

  /** The highest sequence, 0 if there is none. */
  public long last() {
    return ranges.isEmpty() ? 0 : ranges.lastEntry().getValue();
  }

  /** The lowest sequences, ascending. */
  public List<Long> first(int max) {
    return ranges.entrySet().stream()
        .flatMapToLong(range -> LongStream.rangeClosed(range.getKey(), range.getValue()))
        .limit(max)
        .boxed()
        .toList();
  }

  /** The first ranges, for people. */
  @Override
  public String toString() {
    return ranges.entrySet().stream()
        .limit(MAX_PRINTED)
        .map(range -> range.getKey() + " to " + range.getValue())
        .collect(Collectors.joining(", ", "", ranges.size() > MAX_PRINTED ? " and more" : ""));
  }
}
