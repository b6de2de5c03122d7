package io.natrium.jetstream.index;

import io.natrium.jetstream.index.TokenSegment.Match;
import io.natrium.jetstream.index.TokenSegment.Search;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the subjects that match a pattern, with wildcards at any position. Each range of numbers
 * has an immutable {@link TokenSegment}, and a search compares the texts of the subjects that were
 * added since it was built. So a new subject costs one bit, and a recovery builds nothing. Owner:
 * the shard.
 */
final class TokenIndex {

  /** Fewer subjects than this are compared one by one. */
  private static final int MIN_INDEXED = 64;

  /** Indexing a subject costs about as much as comparing it so often. */
  private static final int BUILD_COST = 3;

  private static final int WORDS = TokenSegment.SIZE / Long.SIZE;

  /** The subjects with 16,384 consecutive numbers. */
  private static final class Range {

    private @Nullable TokenSegment segment;

    /** A bit for each number that got a subject after the segment was built. */
    private long[] fresh = {};

    private int freshCount;
    private int size;

    /** Texts that searches have compared for lack of a current segment. */
    private long compared;

    long fresh(int word) {
      if (segment == null) {
        return -1L;
      }
      return word < fresh.length ? fresh[word] : 0;
    }

    int unindexed() {
      return segment == null ? size : Math.min(size, freshCount);
    }

    int memory() {
      return 64 + Long.BYTES * fresh.length + (segment == null ? 0 : segment.memory());
    }
  }

  private final SubjectBlocks blocks;
  private final long seed;
  private Range[] ranges = {};

  /** The ranges that {@link #buildNext} has to index. */
  private final BitSet due = new BitSet(0);

  private long bytes;

  TokenIndex(SubjectBlocks blocks, long seed) {
    this.blocks = blocks;
    this.seed = seed;
  }

  void added(int number) {
    int at = number >>> TokenSegment.BITS;
    while (at >= ranges.length) {
      ranges = Arrays.copyOf(ranges, ranges.length + 1);
      ranges[ranges.length - 1] = new Range();
      bytes += ranges[ranges.length - 1].memory();
    }
    Range range = ranges[at];
    range.size++;
    if (range.segment != null) {
      markFresh(range, number & TokenSegment.SIZE - 1);
    }
    // A range that is filling is indexed once, when it is full. One range alone is quick to scan.
    boolean isStale =
        range.segment == null
            ? range.size == TokenSegment.SIZE
            : range.unindexed() >= TokenSegment.SIZE / 2;
    if (isStale && ranges.length > 1) {
      due.set(at);
    }
    if (at > 0 && range.size == 1 && ranges[at - 1].segment == null) {
      due.set(at - 1);
    }
  }

  private void markFresh(Range range, int local) {
    int word = local >>> 6;
    if (word >= range.fresh.length) {
      int length = Math.min(WORDS, word * 2 + 1);
      bytes += (long) Long.BYTES * (length - range.fresh.length);
      range.fresh = Arrays.copyOf(range.fresh, length);
    }
    range.freshCount += (range.fresh[word] & 1L << local) == 0 ? 1 : 0;
    range.fresh[word] |= 1L << local;
  }

  void removed(int number) {
    int at = number >>> TokenSegment.BITS;
    if (--ranges[at].size == 0) {
      replace(at, null);
    }
  }

  boolean isBuildDue() {
    return !due.isEmpty();
  }

  /** Indexes one range that has many new subjects, if there is one. */
  void buildNext() {
    if (isBuildDue()) {
      build(due.nextSetBit(0));
    }
  }

  private void build(int at) {
    int first = at << TokenSegment.BITS;
    int size = Math.min(TokenSegment.SIZE, blocks.end() - first);
    TokenSegment.Builder builder = new TokenSegment.Builder(seed, size);
    for (int word = 0; word * Long.SIZE < size; word++) {
      for (long bits = blocks.used(at * WORDS + word); bits != 0; bits &= bits - 1) {
        int local = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
        int length = blocks.load(first + local);
        builder.add(local, blocks.loaded(), length);
      }
    }
    replace(at, builder.build());
  }

  private void replace(int at, @Nullable TokenSegment segment) {
    Range range = ranges[at];
    due.clear(at);
    range.compared = 0;
    if (segment != null || range.segment != null) {
      bytes -= range.memory();
      range.segment = segment;
      range.fresh = new long[0];
      range.freshCount = 0;
      bytes += range.memory();
    }
  }

  /** About how many steps {@link #forEach} takes. */
  long cost(SubjectPattern pattern) {
    return cost(pattern, 0, ranges.length);
  }

  /** Likewise for the ranges from one to before another. */
  long cost(SubjectPattern pattern, int from, int to) {
    Search search = new Search(pattern, seed);
    long cost = 0;
    for (int at = from; at < Math.min(to, ranges.length); at++) {
      Range range = ranges[at];
      cost += 1 + range.unindexed();
      Match match = range.segment == null ? Match.NONE : range.segment.prepare(search);
      if (match != Match.NONE) {
        cost += match == Match.CANDIDATES ? search.candidates() : range.size;
      }
    }
    return cost;
  }

  /** Whether it can tell quickly that all subjects match. */
  boolean matchesAll(SubjectPattern pattern) {
    Search search = new Search(pattern, seed);
    long unindexed = 0;
    for (Range range : ranges) {
      unindexed += range.unindexed();
      if (range.segment != null && range.segment.prepare(search) != Match.ALL) {
        return false;
      }
    }
    if (unindexed > 2 * TokenSegment.SIZE) {
      return false;
    }
    for (int at = 0; at < ranges.length; at++) {
      for (int word = 0; word < WORDS && ranges[at].unindexed() > 0; word++) {
        long bits = ranges[at].fresh(word) & blocks.used(at * WORDS + word);
        for (; bits != 0; bits &= bits - 1) {
          int number = (at * WORDS + word) * Long.SIZE + Long.numberOfTrailingZeros(bits);
          if (!blocks.matches(number, pattern)) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /** Passes the number of each subject that matches, once. The index must not change meanwhile. */
  void forEach(SubjectPattern pattern, IntConsumer each) {
    forEach(pattern, 0, ranges.length, each);
  }

  /** Likewise for the ranges from one to before another. It may index one of them. */
  void forEach(SubjectPattern pattern, int from, int to, IntConsumer each) {
    Search search = new Search(pattern, seed);
    boolean mayBuild = true;
    for (int at = from; at < Math.min(to, ranges.length); at++) {
      Range range = ranges[at];
      range.compared += range.unindexed();
      if (mayBuild
          && range.size >= MIN_INDEXED
          && range.compared > (long) BUILD_COST * range.size) {
        build(at);
        mayBuild = false;
      }
      TokenSegment segment = range.segment;
      Match match = segment == null ? Match.NONE : segment.prepare(search);
      if (segment != null && match == Match.CANDIDATES) {
        int first = at << TokenSegment.BITS;
        segment.candidates(search, local -> verify(range, first, local, pattern, each));
      }
      if (range.unindexed() > 0 || match == Match.UNKNOWN || match == Match.ALL) {
        scan(at, match, pattern, each);
      }
    }
  }

  private void verify(Range range, int first, int local, SubjectPattern pattern, IntConsumer each) {
    int number = first + local;
    if ((range.fresh(local >>> 6) & 1L << local) == 0
        && blocks.isUsed(number)
        && blocks.matches(number, pattern)) {
      each.accept(number);
    }
  }

  /** Visits the subjects of a range that are new, and the others if there are no candidates. */
  private void scan(int at, Match match, SubjectPattern pattern, IntConsumer each) {
    Range range = ranges[at];
    int words = Math.min(WORDS, (blocks.end() >>> 6) - at * WORDS);
    for (int word = 0; word < words; word++) {
      long unknown = match == Match.UNKNOWN ? -1L : range.fresh(word);
      long wanted = match == Match.ALL ? -1L : unknown;
      long bits = wanted == 0 ? 0 : wanted & blocks.used(at * WORDS + word);
      for (; bits != 0; bits &= bits - 1) {
        int number = (at * WORDS + word) * Long.SIZE + Long.numberOfTrailingZeros(bits);
        if ((unknown & 1L << number) == 0 || blocks.matches(number, pattern)) {
          each.accept(number);
        }
      }
    }
  }

  /** Bytes of heap. */
  long memory() {
    return bytes;
  }
}
