package io.natrium.jetstream.index;

import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An inverted index of the subjects that had 16,384 consecutive numbers when it was built: for each
 * token position, which subjects have which token. A position where all have the same token takes
 * no memory. The number of tokens is indexed like one more position. Immutable.
 */
final class TokenSegment {

  static final int BITS = 14;
  static final int SIZE = 1 << BITS;

  /** Tokens behind this position are not indexed, which bounds the bytes for a subject. */
  static final int MAX_POSITIONS = 16;

  /** The column of the number of tokens. */
  static final int DEPTH = MAX_POSITIONS;

  /** What a segment knows about the subjects that match a pattern. */
  enum Match {
    NONE,
    /** They are among the {@link #candidates}. */
    CANDIDATES,
    /** Any subject may match. */
    UNKNOWN,
    ALL
  }

  /** A search for a pattern, with the two shortest postings that its matches must be in. */
  static final class Search {

    private final SubjectPattern pattern;

    /** The hash of the pattern in each column, {@link Postings#ABSENT} for a wildcard. */
    private final int[] hashes = new int[DEPTH + 1];

    private int best;
    private int bestSize;
    private int second;
    private int secondSize;

    Search(SubjectPattern pattern, long seed) {
      this.pattern = pattern;
      for (int token = 0; token < Math.min(pattern.tokens(), MAX_POSITIONS); token++) {
        if (!pattern.isAny(token)) {
          hashes[token] = hash(seed, pattern.text(), pattern.start(token), pattern.length(token));
        }
      }
      hashes[DEPTH] = pattern.isOpen() ? Postings.ABSENT : hashOfDepth(pattern.tokens());
    }

    /** How many candidates the last segment has. */
    int candidates() {
      return bestSize;
    }

    private void offer(int column, int size) {
      if (size < bestSize) {
        second = best;
        secondSize = bestSize;
        best = column;
        bestSize = size;
      } else if (size < secondSize) {
        second = column;
        secondSize = size;
      }
    }
  }

  /** Null where all subjects agree with {@link #sample}. */
  private final @Nullable Postings[] columns;

  private final byte[] sample;

  /** Where each token of the sample begins, and one more than where the last ends. */
  private final int[] sampleStarts;

  private final int minTokens;
  private final int maxTokens;

  private TokenSegment(Builder from) {
    sample = from.sample;
    sampleStarts = from.starts;
    minTokens = from.minTokens;
    maxTokens = from.maxTokens;
    columns = new Postings[DEPTH + 1];
    for (int column = 0; column <= DEPTH; column++) {
      if (from.hashes[column].length > 0) {
        columns[column] = new Postings(from.hashes[column]);
      }
    }
  }

  private static int hash(long seed, byte[] bytes, int offset, int length) {
    return (int) KeyedHash.of(seed, bytes, offset, length) | 1;
  }

  private static int hashOfDepth(int tokens) {
    return tokens << 1 | 1;
  }

  /** Looks a pattern up, and leaves the postings for {@link #candidates} in the search. */
  Match prepare(Search search) {
    SubjectPattern pattern = search.pattern;
    int tokens = pattern.tokens();
    if (pattern.isOpen() ? maxTokens <= tokens : maxTokens < tokens || minTokens > tokens) {
      return Match.NONE;
    }
    search.bestSize = Integer.MAX_VALUE;
    search.secondSize = Integer.MAX_VALUE;
    for (int column = 0; column <= DEPTH; column++) {
      int hash = search.hashes[column];
      Postings postings = columns[column];
      if (hash != Postings.ABSENT && postings != null) {
        search.offer(column, postings.end(hash) - postings.start(hash));
      } else if (hash != Postings.ABSENT && column != DEPTH && !isSampled(pattern, column)) {
        return Match.NONE;
      }
    }
    if (search.bestSize < Integer.MAX_VALUE) {
      return search.bestSize == 0 ? Match.NONE : Match.CANDIDATES;
    }
    boolean isAll = tokens <= MAX_POSITIONS && (!pattern.isOpen() || minTokens > tokens);
    return isAll ? Match.ALL : Match.UNKNOWN;
  }

  private boolean isSampled(SubjectPattern pattern, int token) {
    int start = pattern.start(token);
    return Arrays.equals(
        sample,
        sampleStarts[token],
        sampleStarts[token + 1] - 1,
        pattern.text(),
        start,
        start + pattern.length(token));
  }

  /** Passes the numbers in the segment that may match a {@linkplain #prepare prepared} search. */
  void candidates(Search search, IntConsumer each) {
    Postings best = Objects.requireNonNull(columns[search.best]);
    int hash = search.hashes[search.best];
    // Stepping through a second list is far cheaper than reading a text, unless it is much longer.
    Postings other = search.secondSize / 16 <= search.bestSize ? columns[search.second] : null;
    int at = other == null ? 0 : other.start(search.hashes[search.second]);
    int end = at + search.secondSize;
    for (int entry = best.start(hash), last = best.end(hash); entry < last; entry++) {
      if (!best.mayHave(entry, hash)) {
        continue;
      }
      int number = best.number(entry);
      while (other != null && at < end && other.number(at) < number) {
        at++;
      }
      if (other == null || at < end && other.number(at) == number) {
        each.accept(number);
      }
    }
  }

  /** Bytes of heap. */
  int memory() {
    int bytes = 240 + sample.length;
    for (Postings postings : columns) {
      bytes += postings == null ? 0 : postings.memory();
    }
    return bytes;
  }

  /** Takes subjects in ascending order of their numbers. Belongs to one thread. */
  static final class Builder {

    private static final int[] CONSTANT = {};

    private final long seed;
    private final int size;

    /** For each column the hash of each subject; empty while all agree with the sample. */
    private final int[][] hashes = new int[DEPTH + 1][];

    private final int[] starts = new int[MAX_POSITIONS + 1];
    private final boolean[] isAdded;
    private byte[] sample = {};
    private int sampleTokens = -1;
    private int minTokens = Integer.MAX_VALUE;
    private int maxTokens = -1;

    /** Begins a segment whose numbers are below a size. */
    Builder(long seed, int size) {
      this.seed = seed;
      this.size = size;
      isAdded = new boolean[size];
      Arrays.fill(hashes, CONSTANT);
    }

    void add(int number, byte[] text, int length) {
      if (sampleTokens < 0) {
        takeSample(text, length);
      }
      int token = 0;
      for (int at = 0; at < length; token++) {
        int end = Subjects.tokenEnd(text, at, length);
        if (token < MAX_POSITIONS
            && (hashes[token].length > 0 || !isSampled(token, text, at, end))) {
          column(token)[number] = hash(seed, text, at, end - at);
        }
        at = end + 1;
      }
      for (int missing = token; missing < Math.min(sampleTokens, MAX_POSITIONS); missing++) {
        column(missing)[number] = Postings.ABSENT;
      }
      if (token != sampleTokens || hashes[DEPTH].length > 0) {
        column(DEPTH)[number] = hashOfDepth(token);
      }
      minTokens = Math.min(minTokens, token);
      maxTokens = Math.max(maxTokens, token);
      isAdded[number] = true;
    }

    private void takeSample(byte[] text, int length) {
      sample = Arrays.copyOf(text, length);
      sampleTokens = 0;
      for (int at = 0; at < length; ) {
        at = Subjects.tokenEnd(text, at, length) + 1;
        if (++sampleTokens <= MAX_POSITIONS) {
          starts[sampleTokens] = at;
        }
      }
    }

    private boolean isSampled(int token, byte[] text, int from, int to) {
      return token < sampleTokens
          && Arrays.equals(sample, starts[token], starts[token + 1] - 1, text, from, to);
    }

    /** The hashes of a column. The subjects before its first use agree with the sample. */
    private int[] column(int column) {
      if (hashes[column].length == 0) {
        int[] made = new int[size];
        int sampled = sampledHash(column);
        for (int number = 0; number < size; number++) {
          made[number] = isAdded[number] ? sampled : Postings.ABSENT;
        }
        hashes[column] = made;
      }
      return hashes[column];
    }

    private int sampledHash(int column) {
      if (column == DEPTH) {
        return hashOfDepth(sampleTokens);
      }
      return column < sampleTokens
          ? hash(seed, sample, starts[column], starts[column + 1] - 1 - starts[column])
          : Postings.ABSENT;
    }

    TokenSegment build() {
      return new TokenSegment(this);
    }
  }
}
