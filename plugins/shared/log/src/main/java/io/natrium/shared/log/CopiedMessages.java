package io.natrium.shared.log;

import java.util.ArrayList;
import java.util.List;

/**
 * The messages that a compaction has copied, in 24 bytes each. They lie in pages, so that a segment
 * of a million short messages needs no large array and no copy. Belongs to one thread at a time.
 */
final class CopiedMessages {

  private static final int PAGE = 1 << 12;
  private static final int WORDS = 3;
  private static final long LOW = 0xffffffffL;

  private final List<long[]> pages = new ArrayList<>();
  private int count;

  int count() {
    return count;
  }

  /** Adds a message. Offsets are multiples of 4. */
  void add(long stream, long sequence, int length, long from, long to) {
    if (count % PAGE == 0) {
      pages.add(new long[PAGE * WORDS]);
    }
    long[] page = pages.get(count / PAGE);
    int at = count++ % PAGE * WORDS;
    page[at] = stream << 32 | length;
    page[at + 1] = sequence;
    page[at + 2] = from >>> 2 << 32 | to >>> 2;
  }

  /** Adds to the offset of a copy, once it is known where its batch lies. */
  void shift(int message, long offset) {
    pages.get(message / PAGE)[message % PAGE * WORDS + 2] += offset >>> 2;
  }

  private long word(int message, int word) {
    return pages.get(message / PAGE)[message % PAGE * WORDS + word];
  }

  long stream(int message) {
    return word(message, 0) >>> 32;
  }

  int length(int message) {
    return (int) word(message, 0);
  }

  long sequence(int message) {
    return word(message, 1);
  }

  /** The offset in its former segment. */
  long from(int message) {
    return word(message, 2) >>> 32 << 2;
  }

  /** The offset in the new segment. */
  long to(int message) {
    return (word(message, 2) & LOW) << 2;
  }
}
