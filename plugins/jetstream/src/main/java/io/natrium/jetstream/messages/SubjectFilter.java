package io.natrium.jetstream.messages;

import static io.natrium.jetstream.messages.MessageSearch.COMPARE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectPattern;
import io.natrium.jetstream.index.SubjectScan;
import io.natrium.jetstream.index.SubjectSet;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses messages by subject. A search first compares the subjects of the next messages, which is
 * cheapest where most match. Once the misses have cost as much as looking up all matching subjects
 * would, it makes a {@link Selection} and skips to their messages. Owner: the shard.
 */
final class SubjectFilter implements StoredMessages.Filter, MessageIndex.Choice {

  /** So many comparisons cost less than asking what a selection would cost. */
  private static final int MIN_MISSES = 16;

  private static final SubjectPattern EVERYTHING = new SubjectPattern(new byte[] {'>'});

  private final MessageSearch search;
  private final SubjectIndex subjects;
  private final SubjectPattern[] patterns;
  private final boolean isAll;
  private final boolean isLiteral;
  private final boolean isOfConsumer;

  private @Nullable Selection selection;
  private int epoch;

  /** Comparisons in vain since the last selection, and how many it takes to make the next. */
  private long misses;

  private long maxMisses = MIN_MISSES;

  /**
   * Makes a filter.
   *
   * @param isOfConsumer whether messages are left out that consumers are kept from
   */
  SubjectFilter(MessageSearch search, List<String> texts, boolean isOfConsumer) {
    this.search = search;
    this.isOfConsumer = isOfConsumer;
    subjects = search.subjects();
    isAll = texts.isEmpty() || texts.contains(">");
    patterns = isAll ? new SubjectPattern[] {EVERYTHING} : compile(texts);
    boolean areLiteral = true;
    for (SubjectPattern pattern : patterns) {
      areLiteral &= pattern.isLiteral();
    }
    isLiteral = areLiteral;
  }

  private static SubjectPattern[] compile(List<String> texts) {
    if (texts.size() == 1) {
      return new SubjectPattern[] {new SubjectPattern(texts.get(0).getBytes(UTF_8))};
    }
    return texts.stream()
        .distinct()
        .map(each -> new SubjectPattern(each.getBytes(UTF_8)))
        .toArray(SubjectPattern[]::new);
  }

  boolean isAll() {
    return isAll;
  }

  /** Whether messages are left out that consumers are kept from. */
  boolean isOfConsumer() {
    return isOfConsumer;
  }

  @Override
  public boolean matches(Record record) {
    Message message = record.message();
    for (SubjectPattern pattern : patterns) {
      if (pattern.matches(message.buffer(), message.subjectOffset(), message.subjectLength())) {
        return true;
      }
    }
    return isAll;
  }

  @Override
  public boolean chooses(int subject) {
    return isAll || subjects.matchesAny(subject, patterns);
  }

  /** Frees its selection, because other filters need the room. */
  void evict() {
    selection = null;
  }

  /** About how many subjects {@link #forEach} visits. */
  long cost() {
    long cost = 0;
    for (SubjectPattern pattern : patterns) {
      cost += subjects.cost(pattern);
    }
    return cost;
  }

  /** Passes each chosen subject once, also if its only message is in flight. */
  void forEach(IntConsumer action) {
    SubjectSet seen = patterns.length == 1 || isLiteral ? null : new SubjectSet(subjects.end());
    IntConsumer once =
        subject -> {
          search.spend(COMPARE);
          if (seen == null || seen.add(subject)) {
            action.accept(subject);
          }
        };
    for (SubjectPattern pattern : patterns) {
      subjects.forEach(pattern, once);
    }
  }

  /**
   * Looks for the first chosen message from a cursor on. It is pending after about so many steps,
   * or where entries are paged out.
   */
  Lookup seek(Cursor cursor, long maxSteps) {
    if (isAll) {
      return search.index().nextSequence(cursor.sequence, cursor);
    }
    if (isLiteral && patterns.length == 1) {
      int subject = subjects.find(patterns[0]);
      return subject == SubjectIndex.NONE ? Lookup.ABSENT : search.seek(subject, cursor, maxSteps);
    }
    long start = search.steps();
    long last = search.totals().last;
    Lookup result = Lookup.ABSENT;
    while (result == Lookup.ABSENT && cursor.sequence <= last) {
      long left = maxSteps - (search.steps() - start);
      if (left <= 0) {
        return search.pause(cursor);
      }
      Selection known = epoch == search.epoch() ? selection : null;
      result =
          known != null && known.from() <= cursor.sequence && cursor.sequence <= known.to()
              ? skip(known, cursor, left)
              : compare(cursor, last, left);
    }
    return result;
  }

  /** Searches one stretch of a selection, and moves the cursor behind it if it has no match. */
  private Lookup skip(Selection known, Cursor cursor, long maxSteps) {
    long start = known.start(cursor.sequence);
    if (start == 0) {
      cursor.at(known.to() + 1);
      return Lookup.ABSENT;
    }
    long to = start + Math.min(known.end(start) - start, maxSteps);
    Lookup result = search.next(cursor.at(start), to, known.subjects());
    search.spend(COMPARE + Math.min(cursor.sequence - start, Integer.MAX_VALUE));
    return result;
  }

  /** Compares the subjects of some messages, or makes a selection. Returns likewise. */
  private Lookup compare(Cursor cursor, long last, long maxSteps) {
    long from = cursor.sequence;
    if (misses >= maxMisses) {
      maxMisses = Math.max(MIN_MISSES, cost());
      if (misses >= maxMisses) {
        select(from, last);
        return Lookup.ABSENT;
      }
    }
    long more = Math.min(maxMisses - misses, maxSteps / COMPARE) / patterns.length;
    long to = from + Math.min(last - from, more);
    Lookup result = search.next(cursor, to, this);
    long missed = (cursor.sequence - from) * patterns.length;
    misses += missed;
    search.spend((missed + 1) * COMPARE);
    return result;
  }

  private void select(long wanted, long last) {
    // Consumers at different positions share a filter.
    long from = selection == null ? wanted : Math.min(wanted, selection.from());
    SubjectSet chosen = new SubjectSet(subjects.end());
    forEach(
        subject -> {
          if (subjects.last(subject) >= from) {
            chosen.add(subject);
          }
        });
    Selection made = new Selection(subjects, chosen, from, last);
    search.selections().add(this, made.memory(), subjects.size());
    selection = made;
    epoch = search.epoch();
    misses = 0;
  }

  SubjectScan scan() {
    return new SubjectScan(subjects, patterns);
  }

  /** Whether it can tell quickly that it chooses every message at this moment. */
  boolean matchesAll() {
    return isAll || subjects.matchesAll(patterns[0]);
  }

  /** Whether comparing so many messages costs less than visiting the matching subjects. */
  boolean isCheaperToCompare(long messages) {
    return messages < cost() / patterns.length / 4;
  }

  long stepsPerMessage() {
    return (long) COMPARE * patterns.length;
  }

  /** Counts all chosen messages in one piece, from the subject index alone. */
  long count() {
    if (matchesAll()) {
      return search.totals().count;
    }
    long[] sum = {0};
    forEach(subject -> sum[0] += subjects.count(subject));
    return sum[0];
  }

  /** No chosen message lies before this sequence, as far as the subject index can tell. */
  long lowerBound() {
    if (isAll) {
      return 0;
    }
    long[] min = {search.totals().last + 1};
    forEach(
        subject -> {
          if (subjects.has(subject)) {
            min[0] = Math.min(min[0], subjects.first(subject));
          }
        });
    return min[0];
  }

  /** The last chosen message in a stream with a last sequence, 0 if there is none. */
  long last(long last) {
    if (!isLiteral && search.next(new Cursor().at(last), last, this) == Lookup.FOUND) {
      return last;
    }
    long[] max = {0};
    forEach(subject -> max[0] = Math.max(max[0], subjects.last(subject)));
    return max[0];
  }

  /** Likewise, but of the messages in flight if there are any. */
  long latest(long last) {
    int newest = subjects.lastInFlight();
    if (newest == SubjectIndex.NONE) {
      return last(last);
    }
    if (!isLiteral && chooses(newest)) {
      return subjects.latest(newest);
    }
    long[] max = {0};
    forEach(subject -> max[0] = Math.max(max[0], subjects.latest(subject)));
    return max[0];
  }
}
