package io.natrium.jetstream.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.PagedOut;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectPattern;
import io.natrium.jetstream.index.SubjectSet;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses messages by subject. A search first compares the subjects of the next messages, which is
 * cheapest where most match. Once the misses have cost as much as looking up all matching subjects
 * would, it makes a {@link Selection} and skips to their messages. Owner: the shard.
 */
final class SubjectFilter implements StoredMessages.Filter, MessageIndex.Choice {

  /** So many comparisons cost less than asking what a selection would cost. */
  private static final int MIN_MISSES = 16;

  /** Steps for comparing a subject with a pattern. */
  private static final int COMPARE = 12;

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
  private long cost() {
    long cost = 0;
    for (SubjectPattern pattern : patterns) {
      cost += subjects.cost(pattern);
    }
    return cost;
  }

  /** Passes each chosen subject once, also if its only message is in flight. */
  private void forEach(IntConsumer action) {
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

  /** See {@link StoredMessages#seek}; {@code last} is the last sequence of the stream. */
  long seek(long from, long last, long maxSteps) {
    if (isAll) {
      return search.next(from);
    }
    if (isLiteral && patterns.length == 1) {
      int subject = subjects.find(patterns[0]);
      return subject == SubjectIndex.NONE ? 0 : search.seek(subject, from, maxSteps);
    }
    long start = search.steps();
    long result = -Math.max(1, from);
    while (result < 0 && -result <= last) {
      long left = maxSteps - (search.steps() - start);
      if (left <= 0) {
        return -search.next(-result); // a gap of any length takes one call
      }
      Selection known = epoch == search.epoch() ? selection : null;
      result =
          known != null && known.from() <= -result && -result <= known.to()
              ? skip(known, -result, left)
              : compare(-result, last, left);
    }
    return Math.max(0, result);
  }

  /** Searches one stretch of a selection. Returns a match, or minus the sequence to go on with. */
  private long skip(Selection known, long from, long maxSteps) {
    long start = known.start(from);
    if (start == 0) {
      return -(known.to() + 1);
    }
    long to = start + Math.min(known.end(start) - start, maxSteps);
    long found = search.next(start, to, known.subjects());
    search.spend(COMPARE + Math.min((found == 0 ? to : found) - start, Integer.MAX_VALUE));
    return found == 0 ? -(to + 1) : found;
  }

  /** Compares the subjects of some messages, or makes a selection. Returns likewise. */
  private long compare(long from, long last, long maxSteps) {
    if (misses >= maxMisses) {
      maxMisses = Math.max(MIN_MISSES, cost());
      if (misses >= maxMisses) {
        select(from, last);
        return -from;
      }
    }
    long more = Math.min(maxMisses - misses, maxSteps / COMPARE) / patterns.length;
    long to = from + Math.min(last - from, more);
    long found = search.next(from, to, this);
    long missed = ((found == 0 ? to + 1 : found) - from) * patterns.length;
    misses += missed;
    search.spend((missed + 1) * COMPARE);
    return found == 0 ? -(to + 1) : found;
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

  /** Counts chosen messages from a sequence on, in a stream with a last sequence and a count. */
  long count(long from, long last, long streamCount) {
    return count(from, last, streamCount, Long.MAX_VALUE);
  }

  /** Begins to count likewise. */
  MessageCount beginCount(long from, long last, long streamCount, long maxSteps) {
    try {
      long count = count(from, last, streamCount, maxSteps);
      return count >= 0 ? MessageCount.of(count) : beginScan(from);
    } catch (PagedOut stopped) {
      return beginScan(from);
    }
  }

  private MessageCount beginScan(long from) {
    SubjectSet chosen = new SubjectSet(subjects.end());
    forEach(
        subject -> {
          if (subjects.last(subject) > 0) {
            chosen.add(subject);
          }
        });
    return new ScanningCount(search, chosen, from);
  }

  private long count(long from, long last, long streamCount, long maxSteps) {
    if (from > last) {
      return 0;
    }
    if (last - from < cost() / patterns.length / 4) {
      search.spend((last - from) * patterns.length * COMPARE);
      return search.count(from, last, this);
    }
    if (subjects.matchesAll(patterns[0])) {
      return from == 0 ? streamCount : search.count(from);
    }
    MessageSearch.Tally tally = search.new Tally(from);
    forEach(tally::add);
    return tally.sum(streamCount, maxSteps);
  }

  /** The last messages of all chosen subjects, from one sequence on, ascending. */
  long[] lasts(long from, long last) {
    long start = Math.max(1, from);
    if (start > last) {
      return new long[0];
    }
    if (last - start >= Math.min(Integer.MAX_VALUE, Long.SIZE * cost())) {
      return lastsUpTo(start, last, Integer.MAX_VALUE);
    }
    BitSet found = new BitSet((int) (last - start) + 1); // sorts in linear time
    forEach(
        subject -> {
          if (subjects.last(subject) >= start) {
            found.set((int) (subjects.last(subject) - start));
          }
        });
    long[] lasts = new long[found.cardinality()];
    for (int i = 0, bit = -1; i < lasts.length; i++) {
      bit = found.nextSetBit(bit + 1);
      lasts[i] = start + bit;
    }
    return lasts;
  }

  /**
   * Of each chosen subject the last message from one sequence to another, ascending. If more than
   * {@code max} subjects have one, it returns any {@code max} of them.
   */
  long[] lastsUpTo(long from, long to, int max) {
    LongStream.Builder lasts = LongStream.builder();
    int[] left = {max};
    forEach(
        subject -> {
          long last = left[0] == 0 ? 0 : search.previous(subject, to + 1);
          if (last >= from) {
            lasts.add(last);
            left[0]--;
          }
        });
    return lasts.build().sorted().toArray();
  }

  /** The last chosen message in a stream with a last sequence, 0 if there is none. */
  long last(long last) {
    if (!isLiteral && search.next(last, last, this) != 0) {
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
