package io.natrium.jetstream.cluster;

import io.natrium.jetstream.replica.RangeChecksums;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Which replicas of a stream have had the same messages in all ranges so far.
 *
 * <p>Replicas apply entries at different moments, so one reading proves nothing. But a message only
 * ever moves on, from the store to the archive and then out of the stream. If all second readings
 * come behind all first ones in the log, and no replica has changed its answer for a sequence, all
 * have had these answers at the same index. Owner: one thread.
 */
@NullMarked
final class Agreement {
  private final int size;

  /** The replicas by their numbers, divided into those that agree. */
  private List<List<Integer>> sides;

  private long differences;
  private long first;
  private long last;

  Agreement(int size) {
    this.size = size;
    sides = List.of(IntStream.range(0, size).boxed().toList());
  }

  /** Takes two readings from each replica, of sequences that all had given out before the first. */
  void compare(
      List<NavigableMap<Long, Long>> earlier, List<NavigableMap<Long, Long>> later, long end) {
    Set<Long> sequences = new TreeSet<>();
    later.forEach(reading -> sequences.addAll(reading.headMap(end, true).keySet()));
    for (long sequence : sequences) {
      List<Long> answers = answers(later, sequence);
      if (answers.equals(answers(earlier, sequence))) {
        divide(sequence, comparable(answers));
      }
    }
  }

  private static List<Long> answers(List<NavigableMap<Long, Long>> readings, long sequence) {
    return readings.stream()
        .map(reading -> reading.getOrDefault(sequence, RangeChecksums.ABSENT))
        .toList();
  }

  /** A repair can bring a local copy of an archived message. Then only its presence counts. */
  private static List<Long> comparable(List<Long> answers) {
    return Collections.min(answers) < 0 && Collections.max(answers) > 0
        ? answers.stream().map(answer -> answer == RangeChecksums.ABSENT ? 0L : 1L).toList()
        : answers;
  }

  private void divide(long sequence, List<Long> answers) {
    if (Collections.frequency(answers, answers.get(0)) < size) {
      first = differences++ == 0 ? sequence : first;
      last = sequence;
      sides =
          sides.stream()
              .flatMap(
                  side ->
                      side.stream().collect(Collectors.groupingBy(answers::get)).values().stream())
              .toList();
    }
  }

  boolean isUnanimous() {
    return differences == 0;
  }

  /**
   * The replicas outside a majority that agrees on everything; none if there is no such majority.
   */
  List<Integer> outvoted() {
    return sides.stream()
        .filter(side -> side.size() > size / 2)
        .flatMap(
            majority -> IntStream.range(0, size).boxed().filter(each -> !majority.contains(each)))
        .toList();
  }

  /** Names the differences, for an operator. */
  String differences() {
    return differences == 1
        ? "message " + first
        : differences + " messages from sequence " + first + " to " + last;
  }
}
