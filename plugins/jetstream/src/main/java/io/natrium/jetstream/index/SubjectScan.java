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

  private final SubjectIndex subjects;
  private final SubjectPattern[] patterns;
  private int range;

  public SubjectScan(SubjectIndex subjects, SubjectPattern[] patterns) {
    this.subjects = subjects;
    this.patterns = patterns;
  }

  public boolean isDone() {
    return range == END;
  }

  /** Whether no later slice can have a subject. */
  public boolean hasPassed(int subject) {
    return (subject >>> TokenSegment.BITS) < range;
  }

  /**
   * Passes each subject of the next slice once, also if its only message is in flight.
   *
   * @param maxCost the candidates at which the slice ends, at the next multiple of 16,384 numbers
   * @return about how many candidates there were
   */
  public long advance(long maxCost, IntConsumer action) {
    int from = range;
    long cost = 0;
    do {
      for (SubjectPattern pattern : patterns) {
        cost += pattern.isLiteral() ? 0 : subjects.tokens().cost(pattern, range, range + 1);
      }
      range = ((range + 1L) << TokenSegment.BITS) < subjects.end() ? range + 1 : END;
    } while (cost < maxCost && !isDone());
    IntConsumer once = patterns.length == 1 ? action : distinct(action);
    for (SubjectPattern pattern : patterns) {
      if (pattern.isLiteral()) {
        int subject = subjects.find(pattern);
        if (subject != SubjectIndex.NONE
            && (subject >>> TokenSegment.BITS) >= from
            && hasPassed(subject)) {
          once.accept(subject);
        }
      } else {
        subjects.tokens().forEach(pattern, from, range, once);
      }
    }
    return cost + patterns.length;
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
