package io.natrium.jetstream.index;

import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The patterns of a filter. A client may name thousands, so they are found by hash: a match costs
 * one lookup for each <i>shape</i>, which is the length of a pattern and the places of its
 * wildcards. Immutable.
 */
@NullMarked
public final class PatternSet {
  /** So many patterns are compared one by one. */
  private static final int FEW = 4;

  private static final long HASH = -1L << Integer.SIZE;
  private static final long[] NO_KEYS = {};

  /** So that nobody can choose patterns whose hashes collide. */
  private static final long SEED = ThreadLocalRandom.current().nextLong();

  private final SubjectPattern[] patterns;

  /** One pattern of each shape. */
  private final SubjectPattern[] shapes;

  /** The hash of each pattern and, in the lower half, its place; sorted. Empty if there are few. */
  private final long[] keys;

  private final int wildcards;

  /** Takes distinct patterns. */
  public PatternSet(SubjectPattern... patterns) {
    this.patterns = patterns;
    int count = 0;
    for (SubjectPattern pattern : patterns) {
      count += pattern.isLiteral() ? 0 : 1;
    }
    wildcards = count;
    keys = patterns.length <= FEW ? NO_KEYS : new long[patterns.length];
    shapes = patterns.length <= FEW ? patterns : index();
  }

  private SubjectPattern[] index() {
    Map<String, SubjectPattern> byShape = new LinkedHashMap<>();
    for (int at = 0; at < patterns.length; at++) {
      SubjectPattern pattern = patterns[at];
      StringBuilder shape = new StringBuilder(pattern.isOpen() ? ">" : "");
      for (int token = 0; token < pattern.tokens(); token++) {
        shape.append(pattern.isAny(token) ? '*' : '_');
      }
      byShape.putIfAbsent(shape.toString(), pattern);
      keys[at] = hash(pattern, pattern.text(), 0, pattern.text().length) | at;
    }
    Arrays.sort(keys);
    return byShape.values().toArray(SubjectPattern[]::new);
  }

  /** Hashes a shape with the tokens of a subject where that has no wildcard. */
  private static long hash(SubjectPattern shape, byte[] subject, int from, int end) {
    long hash = SEED + 2L * shape.tokens() + (shape.isOpen() ? 1 : 0);
    for (int token = 0, at = from; token < shape.tokens() && at < end; token++) {
      int tokenEnd = Subjects.tokenEnd(subject, at, end);
      hash = KeyedHash.of(hash + token, subject, at, shape.isAny(token) ? 0 : tokenEnd - at);
      at = tokenEnd + 1;
    }
    return hash & HASH;
  }

  public int size() {
    return patterns.length;
  }

  public SubjectPattern get(int at) {
    return patterns[at];
  }

  /** How many of them have a wildcard. */
  public int wildcards() {
    return wildcards;
  }

  /** About how many comparisons {@link #matches} costs. */
  public int comparisons() {
    return keys.length == 0 ? patterns.length : FEW * shapes.length;
  }

  /** Whether one of them matches a subject. */
  public boolean matches(byte[] subject, int offset, int length) {
    for (SubjectPattern shape : shapes) {
      if (keys.length == 0
          ? shape.matches(subject, offset, length)
          : matches(shape, subject, offset, length)) {
        return true;
      }
    }
    return false;
  }

  private boolean matches(SubjectPattern shape, byte[] subject, int offset, int length) {
    long hash = hash(shape, subject, offset, offset + length);
    int found = Arrays.binarySearch(keys, hash);
    for (int at = found < 0 ? ~found : found; at < keys.length && (keys[at] & HASH) == hash; at++) {
      if (patterns[(int) keys[at]].matches(subject, offset, length)) {
        return true;
      }
    }
    return false;
  }
}
