package io.natrium.jetstream.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A page of the subjects of a stream, in the order of their bytes. Only the subjects of the page
 * become strings, so listing a large stream takes four bytes for each of the others.
 *
 * @param total how many subjects match
 * @param offset how many of them come before the page
 * @param limit how many a page has. It is the same for every offset, because clients multiply by it
 * @param counts the subjects of the page, with the number of their messages
 */
public record SubjectPage(int total, int offset, int limit, Map<String, Long> counts) {

  /** No subject. */
  public static final SubjectPage EMPTY = new SubjectPage(0, 0, 0, Map.of());

  /** Bytes of a subject in JSON beside its text: quotes, colon, count and comma. */
  private static final int FRAMING = 8;

  /** Makes the page from the numbers of all matching subjects, which it reorders. */
  public static SubjectPage of(
      SubjectIndex subjects, int[] numbers, int offset, int maxCount, long maxBytes) {
    if (numbers.length == 0) {
      return EMPTY;
    }
    int limit = limit(subjects, numbers, maxCount, maxBytes);
    int from = Math.min(offset, numbers.length);
    int to = from + Math.min(limit, numbers.length - from);
    sortRange(subjects, numbers, 0, numbers.length, from, to);
    Map<String, Long> counts = new LinkedHashMap<>();
    for (int at = from; at < to; at++) {
      counts.put(
          new String(subjects.subject(numbers[at]), UTF_8), (long) subjects.count(numbers[at]));
    }
    return new SubjectPage(numbers.length, from, limit, counts);
  }

  private static int limit(SubjectIndex subjects, int[] numbers, int maxCount, long maxBytes) {
    long all = 0;
    int longest = 0;
    for (int number : numbers) {
      all += subjects.length(number) + FRAMING;
      longest = Math.max(longest, subjects.length(number) + FRAMING);
    }
    return all <= maxBytes ? maxCount : (int) Math.max(1, Math.min(maxCount, maxBytes / longest));
  }

  /** A quicksort of {@code low} to {@code high} that leaves out what lies outside the page. */
  private static void sortRange(
      SubjectIndex subjects, int[] numbers, int low, int high, int from, int to) {
    int start = low;
    while (high - start > 1 && start < to && high > from) {
      // A random pivot, because clients choose the subjects.
      swap(numbers, ThreadLocalRandom.current().nextInt(start, high), high - 1);
      int pivot = start;
      for (int at = start; at < high - 1; at++) {
        if (subjects.compare(numbers[at], numbers[high - 1]) < 0) {
          swap(numbers, at, pivot++);
        }
      }
      swap(numbers, pivot, high - 1);
      sortRange(subjects, numbers, start, pivot, from, to);
      start = pivot + 1;
    }
  }

  private static void swap(int[] numbers, int one, int other) {
    int number = numbers[one];
    numbers[one] = numbers[other];
    numbers[other] = number;
  }
}
