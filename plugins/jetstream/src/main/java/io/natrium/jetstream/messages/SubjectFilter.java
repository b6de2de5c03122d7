package io.natrium.jetstream.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.CachingFilters;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Chooses messages by subject. Subjects without wildcards are looked up; of others it notes which
 * numbers they stand for once it has to look through many messages. Owner: the shard.
 */
public final class SubjectFilter
    implements StoredMessages.Filter, CachingFilters.Filter, MessageIndex.Choice {

  private final SubjectIndex subjects;
  private final byte[][] patterns;
  private final boolean isAll;
  private final boolean isLiteral;
  private final boolean isOfConsumer;

  /** For each number whether it is chosen, as of {@link #age}; null while that does not pay. */
  private long[] chosen;

  private int age;

  /** Subjects that were matched for single messages since then. */
  private int matched;

  /** For each literal subject its first message from a sequence on, and that sequence. */
  private long[] nexts;

  private long[] sinces;

  public SubjectFilter(SubjectIndex subjects, List<String> patterns) {
    this(subjects, patterns, false);
  }

  /**
   * Makes a filter.
   *
   * @param isOfConsumer whether messages are left out that consumers are kept from
   */
  SubjectFilter(SubjectIndex subjects, List<String> patterns, boolean isOfConsumer) {
    this.subjects = subjects;
    this.isOfConsumer = isOfConsumer;
    this.patterns = patterns.stream().map(each -> each.getBytes(UTF_8)).toArray(byte[][]::new);
    isAll = patterns.isEmpty() || patterns.contains(">");
    isLiteral = !isAll && Arrays.stream(this.patterns).noneMatch(SubjectFilter::isWild);
  }

  private static boolean isWild(byte[] pattern) {
    return Subjects.hasWildcard(pattern, 0, pattern.length);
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
    if (isAll) {
      return true;
    }
    Message message = record.message();
    return Subjects.matchesAny(
        patterns, message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  /** Whether the subject with a number is chosen. */
  boolean matches(int subject) {
    for (byte[] pattern : patterns) {
      if (subjects.matches(subject, pattern)) {
        return true;
      }
    }
    return isAll;
  }

  @Override
  public boolean chooses(int subject) {
    if (chosen != null && !subjects.isNewer(subject, age)) {
      return (chosen[subject >>> 6] & 1L << subject) != 0;
    }
    if (++matched > subjects.end()) {
      choose();
    }
    return matches(subject);
  }

  /** Frees what it has noted, because other filters need the room. */
  @Override
  public void evict() {
    chosen = null;
  }

  /** Looks at all subjects, so that none has to be matched for each of its messages. */
  private void choose() {
    age = subjects.age();
    matched = 0;
    chosen = new long[(subjects.end() >>> 6) + 1];
    subjects.filters().add(this, chosen.length);
    for (int subject = 0; subject < subjects.end(); subject++) {
      if (subjects.isUsed(subject) && matches(subject)) { // its first message may be in flight
        chosen[subject >>> 6] |= 1L << subject;
      }
    }
  }

  /** Sequence of the first chosen message from a sequence on, 0 if there is none. */
  long next(MessageIndex index, long from, Entry entry) {
    if (isAll) {
      return index.next(from, entry) ? entry.sequence : 0;
    }
    if (isLiteral) {
      return nextLiteral(index, from, entry);
    }
    return index.next(from, this, entry) ? entry.sequence : 0;
  }

  private long nextLiteral(MessageIndex index, long from, Entry entry) {
    long next = Long.MAX_VALUE;
    if (nexts == null) {
      nexts = new long[patterns.length];
      sinces = new long[patterns.length];
    }
    for (int i = 0; i < patterns.length; i++) {
      int subject = subjects.find(patterns[i], 0, patterns[i].length);
      if (subject == SubjectIndex.NONE || subjects.last(subject) < from) {
        continue;
      }
      boolean isKnown = sinces[i] <= from && from <= nexts[i] && index.get(nexts[i], entry);
      if (!isKnown || entry.subject != subject) {
        index.next(Math.max(from, subjects.first(subject)), subject, entry);
        nexts[i] = entry.sequence;
        sinces[i] = from;
      }
      next = Math.min(next, nexts[i]);
    }
    return next == Long.MAX_VALUE ? 0 : next;
  }

  /** Counts chosen messages from a sequence on. */
  long count(MessageIndex index, long from, long first, Entry entry) {
    if (!isLiteral || patterns.length > 16) {
      return from <= first ? total() : index.count(from, this);
    }
    long count = 0;
    for (byte[] pattern : patterns) {
      int subject = subjects.find(pattern, 0, pattern.length);
      if (subject != SubjectIndex.NONE && subjects.last(subject) >= from) {
        count +=
            from <= subjects.first(subject)
                ? subjects.count(subject)
                : rest(index, subject, from, entry);
      }
    }
    return count;
  }

  private static long rest(MessageIndex index, int subject, long from, Entry entry) {
    long count = 0;
    for (long at = from; index.next(at, subject, entry); at = entry.sequence + 1) {
      count++;
    }
    return count;
  }

  private long total() {
    long total = 0;
    for (int subject = 0; subject < subjects.end(); subject++) {
      if (subjects.has(subject) && matches(subject)) {
        total += subjects.count(subject);
      }
    }
    return total;
  }

  /** The last messages of all chosen subjects, from a sequence on, ascending. */
  long[] lasts(long from) {
    return lasts(null, Long.MAX_VALUE, null, from);
  }

  /** The last messages of all chosen subjects, of those up to a sequence, ascending. */
  long[] lasts(MessageIndex index, long upTo, Entry entry) {
    return lasts(index, upTo, entry, 0);
  }

  private long[] lasts(MessageIndex index, long upTo, Entry entry, long from) {
    LongStream.Builder lasts = LongStream.builder();
    if (isLiteral) {
      for (byte[] pattern : patterns) {
        addLast(subjects.find(pattern, 0, pattern.length), index, upTo, entry, from, lasts);
      }
    } else {
      for (int subject = 0; subject < subjects.end(); subject++) {
        if (subjects.has(subject) && matches(subject)) {
          addLast(subject, index, upTo, entry, from, lasts);
        }
      }
    }
    return lasts.build().sorted().distinct().toArray();
  }

  private void addLast(
      int subject, MessageIndex index, long upTo, Entry entry, long from, LongStream.Builder to) {
    long last = subject == SubjectIndex.NONE ? 0 : subjects.last(subject);
    if (last > upTo) {
      last = index.previous(upTo + 1, subject, entry) ? entry.sequence : 0;
    }
    if (last > 0 && last >= from) {
      to.add(last);
    }
  }

  /** The last chosen message, of those in flight if there are any; 0 if there is none. */
  public long latest() {
    long latest = 0;
    if (isLiteral) {
      for (byte[] pattern : patterns) {
        int subject = subjects.find(pattern, 0, pattern.length);
        latest = Math.max(latest, subject == SubjectIndex.NONE ? 0 : subjects.latest(subject));
      }
      return latest;
    }
    for (int subject = 0; subject < subjects.end(); subject++) {
      if (subjects.isUsed(subject) && matches(subject)) {
        latest = Math.max(latest, subjects.latest(subject));
      }
    }
    return latest;
  }

  /** The numbers of the chosen subjects that have messages. */
  int[] numbers() {
    return IntStream.range(0, subjects.end())
        .filter(subject -> subjects.has(subject) && matches(subject))
        .toArray();
  }
}
