package io.natrium.jetstream.index;

import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Visits the subjects that match some patterns in slices, in the order of their numbers. The index
 * may change between two slices. Owner: the shard.
 */
@NullMarked
public final class SubjectScan {

  private static final int END = Integer.MAX_VALUE;

  /** With more candidates than this in one range, its subjects are compared in smaller slices. */
  private static final long MAX_CANDIDATES = 4L * TokenSegment.SIZE;

  /** Looking a pattern up in a range costs as much as so many candidates. */
  private static final int LOOKUP = 8;

  private final SubjectIndex subjects;
  private final PatternSet patterns;

  /** The first number that was not visited. */
  private int position;

  public SubjectScan(SubjectIndex subjects, PatternSet patterns) {
    this.subjects = subjects;
    this.patterns = patterns;
  }

  public boolean isDone() {
    return position == END;
  }

  /** Whether no later slice can have a subject. */
  public boolean hasPassed(int subject) {
    return subject < position;
  }

  /**
   * Passes each subject of the next slice once, also if its only message is in flight.
   *
   * @param maxCost the candidates at which the slice ends, at the next multiple of 16,384 numbers
   * @return about how many candidates there were
   */
  public long advance(long maxCost, IntConsumer action) {
    int from = position;
    long cost = 0;
    if (patterns.wildcards() == 0) {
      position = END;
    }
    while (!isDone() && position % TokenSegment.SIZE == 0 && (position == from || cost < maxCost)) {
      long candidates = candidates(position >>> TokenSegment.BITS);
      if (candidates > MAX_CANDIDATES) {
        break;
      }
      cost += candidates;
      moveTo(position + TokenSegment.SIZE);
    }
    if (position == from) {
      return compare(maxCost, action);
    }
    IntConsumer once = patterns.size() == 1 ? action : distinct(action);
    for (int at = 0; at < patterns.size(); at++) {
      SubjectPattern pattern = patterns.get(at);
      if (pattern.isLiteral()) {
        int subject = subjects.find(pattern);
        if (subject >= from && hasPassed(subject)) {
          once.accept(subject);
        }
      } else {
        subjects
            .tokens()
            .forEach(pattern, from >>> TokenSegment.BITS, position >>> TokenSegment.BITS, once);
      }
    }
    return cost + patterns.size();
  }

  private void moveTo(int number) {
    position = number < subjects.end() ? number : END;
  }

  private long candidates(int range) {
    long count = (long) LOOKUP * (patterns.size() - 1);
    for (int at = 0; at < patterns.size() && count <= MAX_CANDIDATES; at++) {
      count +=
          patterns.get(at).isLiteral()
              ? 0
              : subjects.tokens().cost(patterns.get(at), range, range + 1);
    }
    return count;
  }

  private long compare(long maxCost, IntConsumer action) {
    int from = position;
    long count =
        Math.min(
            TokenSegment.SIZE - from % TokenSegment.SIZE, 1 + maxCost / patterns.comparisons());
    moveTo((int) (from + count));
    for (int subject = from; subject < from + count; subject++) {
      if (subjects.isUsed(subject) && subjects.matchesAny(subject, patterns)) {
        action.accept(subject);
      }
    }
    return count * patterns.comparisons();
  }

  private IntConsumer distinct(IntConsumer action) {
    SubjectSet seen = new SubjectSet(subjects.end());
    return subject -> {
      if (seen.add(subject)) {
        action.accept(subject);
      }
    };
  }
}
