package io.natrium.jetstream.messages;

import static io.natrium.jetstream.messages.MessageSearch.COMPARE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.PatternSet;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectPattern;
import io.natrium.jetstream.index.SubjectScan;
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

  /** Steps for compiling a pattern. */
  private static final int COMPILE = 64;

  private static final SubjectPattern EVERYTHING = new SubjectPattern(new byte[] {'>'});

  private final MessageSearch search;
  private final SubjectIndex subjects;
  private final PatternSet patterns;
  private final boolean isAll;
  private final boolean isLiteral;
  private final boolean isOfConsumer;

  private @Nullable Selection selection;
  private @Nullable Selection unfinished;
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
    patterns = isAll ? new PatternSet(EVERYTHING) : new PatternSet(compile(texts));
    isLiteral = patterns.wildcards() == 0;
    search.spend((long) COMPILE * (patterns.size() - 1));
  }

  /** Makes a filter for a subject as a message has it, which need not be valid UTF-8. */
  SubjectFilter(MessageSearch search, SubjectPattern pattern) {
    this.search = search;
    subjects = search.subjects();
    patterns = new PatternSet(pattern);
    isLiteral = pattern.isLiteral();
    isAll = false;
    isOfConsumer = false;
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
    return isAll
        || patterns.matches(message.buffer(), message.subjectOffset(), message.subjectLength());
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
    return subjects.cost(patterns);
  }

  /** Whether one slice visits all its subjects. */
  boolean isNarrow() {
    return cost() <= 2L * MessageSearch.SLICE_SUBJECTS;
  }

  /** Passes each chosen subject once, also if its only message is in flight. */
  void forEach(IntConsumer action) {
    for (SubjectScan scan = scan(); !scan.isDone(); ) {
      search.advance(scan, Long.MAX_VALUE, action);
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
    if (isLiteral && patterns.size() == 1) {
      int subject = subjects.find(patterns.get(0));
      return subject == SubjectIndex.NONE ? Lookup.ABSENT : search.seek(subject, cursor, maxSteps);
    }
    long start = search.steps();
    long last = search.totals().last;
    cursor.at(Math.max(1, cursor.sequence));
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
        if (unfinished == null && isNarrow()) {
          selectAtOnce(from);
        } else {
          search.selections().advance(this, from);
        }
        if (unfinished != null || misses == 0) {
          return Lookup.ABSENT;
        }
        // It has helped another filter, and makes progress of its own before it asks again.
        misses = Math.max(0, maxMisses - MessageSearch.SLICE_SUBJECTS);
      }
    }
    long more = Math.min(maxMisses - misses, maxSteps / COMPARE) / patterns.comparisons();
    long to = from + Math.min(last - from, more);
    Lookup result = search.next(cursor, to, this);
    long missed = (cursor.sequence - from) * patterns.comparisons();
    misses += missed;
    search.spend((missed + 1) * COMPARE);
    return result;
  }

  private void selectAtOnce(long wanted) {
    boolean isMade;
    do {
      isMade = select(wanted);
    } while (!isMade);
  }

  /**
   * Does a slice of making a selection, which begins at a sequence if it is new; true at the end.
   */
  boolean select(long wanted) {
    if (unfinished == null) {
      // Consumers at different positions share a filter.
      long from = selection == null ? wanted : Math.min(wanted, selection.from());
      unfinished = new Selection(subjects, scan(), Math.max(1, from), search.totals().last);
    }
    if (!unfinished.advance(search)) {
      return false;
    }
    search.selections().add(this, unfinished.memory(), subjects.size());
    selection = unfinished;
    unfinished = null;
    epoch = search.epoch();
    misses = 0;
    return true;
  }

  /** Drops an unfinished selection. */
  void abandon() {
    unfinished = null;
  }

  SubjectScan scan() {
    return new SubjectScan(subjects, patterns);
  }

  /** Whether it can tell quickly that it chooses every message at this moment. */
  boolean matchesAll() {
    return isAll || subjects.matchesAll(patterns.get(0));
  }

  /** Whether comparing so many messages costs less than visiting the matching subjects. */
  boolean isCheaperToCompare(long messages) {
    return messages < cost() / patterns.comparisons() / 4;
  }

  long stepsPerMessage() {
    return (long) COMPARE * patterns.comparisons();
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
}
