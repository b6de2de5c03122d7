package io.natrium.jetstream.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectPage;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** The messages of a stream that are in effect. Owner: the shard. */
public final class StreamMessages implements StoredMessages {

  private static final int MOST_DELETED =
      (int) Math.min(1_000_000, Runtime.getRuntime().maxMemory() / 1024);
  private static final int MOST_ERASED_RANGES = 1024;

  /** Bytes of a record in memory beyond what the limits count. */
  private static final int FRAMED = 28;

  private final RecordLog log;
  private final long stream;
  private final boolean isFile;
  private final SubjectIndex subjects = new SubjectIndex();
  private final MessageIndex index = new MessageIndex();
  private final Entry entry = new Entry();
  private final Entry removed = new Entry();
  private final Record told = new Record();
  private final LostMessages losses = new LostMessages();
  private final MessageReader reader;
  private StreamListener listener = StreamListener.NOBODY;
  private Settlement settlement = sequence -> {};
  private Ranges erased = new Ranges();
  private long count;
  private long bytes;
  private long first = 1;
  private long last;
  private long lastTime;
  private long lost;

  private boolean isPurging;

  /** Messages that consumers are kept from, null while there are none. */
  private Set<Long> withheld;

  /** Takes messages that no consumer needs any more. */
  @FunctionalInterface
  public interface Settlement {
    void settled(long sequence);
  }

  /** No messages yet. */
  public StreamMessages(RecordLog log, long stream, Storage storage) {
    this.log = log;
    this.stream = stream;
    this.isFile = storage == Storage.FILE;
    reader = new MessageReader(log, stream, index, losses);
  }

  public void listener(StreamListener newListener) {
    listener = newListener;
  }

  public void settlement(Settlement newSettlement) {
    settlement = newSettlement;
  }

  /** The subjects, with those of messages in flight. */
  public SubjectIndex subjects() {
    return subjects;
  }

  /** Number of messages. */
  public long count() {
    return count;
  }

  /** Bytes of all messages as the limits count them. */
  public long bytes() {
    return bytes;
  }

  /** Messages that damage has taken. */
  public long lost() {
    return lost;
  }

  /** The erased sequences, for replicas that catch up. After many erasures it has others too. */
  public Ranges erased() {
    return erased;
  }

  public void erased(Ranges known) {
    erased = known;
  }

  /** Whether the disk is known to have no room. */
  public boolean isDiskFull() {
    return log.isFull(stream);
  }

  /** Whether messages are too long to be stored as a whole, by their number and their sizes. */
  public boolean isTooLong(int number, long sizes) {
    return sizes + 2L * FRAMED * number > log.largestBatch(stream);
  }

  public MessageReader reader() {
    return reader;
  }

  /** The sequences that damage is known to have taken. */
  public LostMessages losses() {
    return losses;
  }

  /** Notes the messages at damaged positions as lost; false if there are none. */
  public boolean damaged(LongPredicate positions) {
    boolean isHit = false;
    for (long from = first; index.next(from, entry); from = entry.sequence + 1) {
      if (positions.test(entry.position)) {
        losses.add(entry.sequence, entry.sequence);
        isHit = true;
      }
    }
    return isHit;
  }

  /** Time of the last message that was stored, in ns since 1970; 0 if there was none. */
  public long lastTime() {
    return lastTime;
  }

  /** What a message counts for the limits; the same as in nats-server. */
  public long size(Message message) {
    long parts = (long) message.subjectLength() + message.headerLength() + message.payloadLength();
    return isFile ? parts + (message.headerLength() > 0 ? 34 : 30) : parts + 16;
  }

  /**
   * Stores a message behind all others.
   *
   * @param subject number of its subject
   */
  public void add(Record record, long position, int subject) {
    long sequence = record.sequence();
    if (sequence > last + 1) {
      lost += sequence - last - 1;
      losses.add(last + 1, sequence - 1);
    }
    long size = size(record.message());
    subjects.stored(subject, sequence);
    index.add(sequence, position, subject, (int) size, record.time());
    if (count++ == 0) {
      first = sequence;
    }
    bytes += size;
    last = sequence;
    lastTime = record.time();
    if (!isWithheld(sequence)) {
      listener.onStored(record);
    }
  }

  /** Keeps consumers from a message that is about to be added or restored. */
  public void withhold(long sequence) {
    if (withheld == null) {
      withheld = new HashSet<>();
    }
    withheld.add(sequence);
  }

  /** Whether a consumer will deliver a message. */
  public boolean isWanted(Record message) {
    return listener.wants(message);
  }

  private boolean isWithheld(long sequence) {
    return withheld != null && withheld.contains(sequence);
  }

  /** Takes a message that was there at the last checkpoint. They may come in any order. */
  public void restore(Record record, long position) {
    Message message = record.message();
    int subject =
        subjects.number(message.buffer(), message.subjectOffset(), message.subjectLength());
    long size = size(message);
    subjects.stored(subject, record.sequence());
    index.restore(record.sequence(), position, subject, (int) size, record.time());
    count++;
    bytes += size;
  }

  /**
   * Takes what else was true at the last checkpoint.
   *
   * @param expected how many messages there were
   */
  public void restored(long expected, long newLast, long newLastTime, long formerlyLost) {
    index.order();
    lost = formerlyLost + Math.max(0, expected - count);
    last = newLast;
    lastTime = newLastTime;
    first = 0;
    advance();
  }

  /** Goes on with a later sequence, as if those before it had been there and were removed. */
  public void skipTo(long newLast) {
    if (newLast > last) {
      last = newLast;
      if (count == 0) {
        first = last + 1;
      }
    }
  }

  /**
   * Removes a message.
   *
   * @param erase whether its data is to be overwritten
   * @return false if it is not there
   */
  public boolean remove(long sequence, boolean erase) {
    long position = detach(sequence);
    if (position < 0) {
      return false;
    }
    if (erase) {
      log.erase(position);
      erased = erased.with(sequence, MOST_ERASED_RANGES);
    } else {
      log.release(position);
    }
    return true;
  }

  /**
   * Removes a message, but not from the log.
   *
   * @return its position there; -1 if the message is not there
   */
  public long detach(long sequence) {
    if (!index.remove(sequence, removed)) {
      return -1;
    }
    int subject = removed.subject;
    long position = removed.position;
    count--;
    bytes -= removed.size;
    if (subjects.count(subject) > 1 && subjects.last(subject) == sequence) {
      index.previous(sequence, subject, entry);
      subjects.last(subject, entry.sequence);
    }
    if (listener != StreamListener.NOBODY && !isPurging) {
      describe(removed, told);
    }
    subjects.removed(subject, sequence);
    if (sequence == first) {
      advance();
    }
    boolean isKnown = !isWithheld(sequence);
    if (!isKnown) {
      withheld.remove(sequence);
      withheld = withheld.isEmpty() ? null : withheld;
    }
    if (isKnown && !isPurging) {
      listener.onRemoved(told);
    }
    return position;
  }

  @Override
  public boolean describe(long sequence, Record into) {
    boolean isThere = index.get(sequence, entry);
    if (isThere) {
      describe(entry, into);
    }
    return isThere;
  }

  private void describe(Entry message, Record into) {
    into.set(RecordType.MESSAGE, stream, message.sequence, message.time());
    into.message().wrap(subjects.text()).headers(0, 0).payload(0, 0);
    into.message().subject(subjects.offset(message.subject), subjects.length(message.subject));
  }

  private void advance() {
    first = count > 0 && index.next(first, entry) ? entry.sequence : last + 1;
  }

  /** Removes the first message. */
  void removeFirst() {
    remove(first, false);
  }

  /** Removes the oldest messages while there is more than a limit that is positive. */
  public void keepWithin(long mostMessages, long mostBytes) {
    while (mostMessages > 0 && count > mostMessages || mostBytes > 0 && bytes > mostBytes) {
      removeFirst();
    }
  }

  /** Removes the oldest messages of each subject, so that some are left. */
  public void keepOfEach(long most) {
    for (int subject = 0; subject < subjects.end(); subject++) {
      keep(subject, most);
    }
  }

  /** Removes the oldest messages of a subject, so that some are left. */
  public long keep(int subject, long most) {
    return keep(subject, most, Long.MAX_VALUE);
  }

  /** Removes the oldest messages of a subject that are before a sequence, so that some are left. */
  long keep(int subject, long most, long before) {
    long gone = 0;
    while (subjects.has(subject) && subjects.count(subject) > most) {
      index.next(subjects.first(subject), subject, entry);
      long oldest = entry.sequence;
      if (oldest >= before) {
        break;
      }
      remove(oldest, false);
      gone++;
    }
    return gone;
  }

  /** Clients purge the keys that a wildcard stands for by a message on the subject with it. */
  public void rollUp(Message message, int subject) {
    if (Subjects.hasWildcard(message.buffer(), message.subjectOffset(), message.subjectLength())) {
      purge(choice(List.of(message.subject())), Long.MAX_VALUE, 1);
    } else {
      keep(subject, 1);
    }
  }

  /** Removes all messages before a sequence. */
  public void removeBefore(long before) {
    while (count > 0 && first < before) {
      removeFirst();
    }
  }

  /** Removes all messages before a sequence; goes on with that if there is none behind. */
  public long purgeBefore(long before) {
    long former = count;
    isPurging = true;
    if (before > last) {
      index.positions(log::release);
      index.clear();
      subjects.clear();
      withheld = null;
      count = 0;
      bytes = 0;
      first = last + 1;
      skipTo(before - 1);
    } else {
      removeBefore(before);
    }
    isPurging = false;
    listener.onPurged();
    return former - count;
  }

  /** Removes chosen messages before a sequence, the oldest first, so that some are left. */
  public long purge(Filter chosen, long before, long keep) {
    long most = count(first, chosen) - keep;
    long gone = 0;
    isPurging = true;
    for (long at = next(first, chosen); at != 0 && at < before && gone < most; gone++) {
      remove(at, false);
      at = next(at + 1, chosen);
    }
    isPurging = false;
    listener.onPurged();
    return gone;
  }

  /** What the oldest message of a subject counts for the limits, 0 if there is none. */
  public long oldestSize(int subject) {
    return subjects.has(subject) && index.next(subjects.first(subject), subject, entry)
        ? entry.size
        : 0;
  }

  /** Moves a message within the log. */
  public void move(long sequence, long to) {
    index.move(sequence, to);
  }

  /** Where a message is and how old; false if it is not there. */
  public boolean find(long sequence, Entry into) {
    return index.get(sequence, into);
  }

  /** The first message from a sequence on; false if there is none. */
  public boolean next(long from, Entry into) {
    return index.next(from, into);
  }

  @Override
  public long firstSequence() {
    return first;
  }

  @Override
  public long lastSequence() {
    return last;
  }

  /** Time of the first message in ns since 1970, 0 if there is none. */
  long firstTime() {
    return count == 0 ? 0 : reader.time(first);
  }

  @Override
  public Filter filter(List<String> patterns) {
    return new SubjectFilter(subjects, patterns, true);
  }

  @Override
  public Filter choice(List<String> patterns) {
    return new SubjectFilter(subjects, patterns);
  }

  @Override
  public long next(long from, Filter filter) {
    SubjectFilter chosen = (SubjectFilter) filter;
    long found = chosen.next(index, Math.max(from, first), entry);
    while (chosen.isOfConsumer() && isWithheld(found)) {
      found = chosen.next(index, found + 1, entry);
    }
    return found;
  }

  @Override
  public boolean contains(long sequence) {
    return index.get(sequence, entry);
  }

  @Override
  public long count(long from, Filter filter) {
    SubjectFilter chosen = (SubjectFilter) filter;
    long all =
        chosen.isAll()
            ? from <= first ? count : index.count(from)
            : chosen.count(index, from, first, entry);
    return withheld == null || !chosen.isOfConsumer() ? all : all - withheld(from, chosen);
  }

  private long withheld(long from, SubjectFilter chosen) {
    return withheld.stream()
        .filter(each -> each >= from && index.get(each, entry) && chosen.matches(entry.subject))
        .count();
  }

  @Override
  public long firstSince(long time) {
    return reader.firstSince(time);
  }

  @Override
  public long[] lastPerSubject(long from, Filter filter) {
    SubjectFilter chosen = (SubjectFilter) filter;
    long[] lasts = chosen.lasts(from);
    return withheld == null || !chosen.isOfConsumer()
        ? lasts
        : LongStream.of(lasts).filter(each -> !withheld.contains(each)).toArray();
  }

  /** The last message with a subject that may have wildcards, 0 if there is none. */
  public long last(String subject) {
    byte[] text = subject.getBytes(UTF_8);
    if (!Subjects.hasWildcard(text, 0, text.length)) {
      return last(text, 0, text.length);
    }
    long[] lasts = new SubjectFilter(subjects, List.of(subject)).lasts(0);
    return lasts.length == 0 ? 0 : lasts[lasts.length - 1];
  }

  /** The last message of a literal subject, 0 for none. */
  public long last(byte[] subject, int offset, int length) {
    int number = subjects.find(subject, offset, length);
    return number == SubjectIndex.NONE ? 0 : subjects.last(number);
  }

  /** Whether a message is there, and can be read without the disk. */
  public boolean isCached(long sequence) {
    return index.get(sequence, entry) && log.isCached(entry.position);
  }

  /** The last message of each chosen subject, of those up to a sequence, ascending. */
  public long[] lasts(List<String> chosen, long upTo) {
    return new SubjectFilter(subjects, chosen).lasts(index, upTo, entry);
  }

  @Override
  public SubjectPage subjects(String filter, int offset, int maxCount, long maxBytes) {
    return SubjectPage.of(
        subjects,
        new SubjectFilter(subjects, List.of(filter)).numbers(),
        offset,
        maxCount,
        maxBytes);
  }

  @Override
  public void deleted(LongConsumer each) {
    long expected = first;
    int left = MOST_DELETED; // gaps may be of any length
    while (left > 0 && index.next(expected, entry)) {
      for (; expected < entry.sequence && left > 0; expected++, left--) {
        each.accept(expected);
      }
      expected++;
    }
    for (; count > 0 && expected <= last && left > 0; expected++, left--) {
      each.accept(expected);
    }
  }

  @Override
  public boolean load(long sequence, Runnable whenLoaded) {
    return reader.load(sequence, whenLoaded);
  }

  @Override
  public ReadResult read(long sequence, Record into) {
    return reader.read(sequence, into);
  }

  @Override
  public boolean awaitsRepair() {
    return losses.awaitsRepair();
  }

  @Override
  public void settled(long sequence) {
    settlement.settled(sequence);
  }

  /** Bytes of heap that the messages and their indexes take, roughly. */
  public long memory() {
    return subjects.memory() + index.bytes() + (isFile ? 0 : bytes + count * FRAMED);
  }

  /** The messages at this moment. */
  public StreamInfo.State info(int consumers) {
    long from = count == 0 && last == 0 ? 0 : first;
    return new StreamInfo.State(
        count,
        bytes,
        from,
        firstTime(),
        last,
        lastTime,
        subjects.size(),
        count == 0 ? 0 : last - first + 1 - count,
        losses.listed(),
        consumers);
  }
}
