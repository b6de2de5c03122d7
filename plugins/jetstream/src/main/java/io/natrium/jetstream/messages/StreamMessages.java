package io.natrium.jetstream.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.PagedOut;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectListing;
import io.natrium.jetstream.index.SubjectPattern;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkSubjects;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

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
  private final IndexPages pages = new IndexPages(index, subjects);
  private final MessageSearch search = new MessageSearch(subjects, index, pages);
  private final MessageLimits limits = new MessageLimits(this, search);
  private final Entry entry = new Entry();
  private final Entry removed = new Entry();
  private final Record told = new Record();
  private final Describer forListener;
  private final Describer forCallers;
  private final LostMessages losses = new LostMessages();
  private final Withheld withheld = new Withheld();
  private final MessageReader reader;
  private final Catalog catalog;
  private final Positions positions;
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
    forListener = new Describer(stream, subjects);
    forCallers = new Describer(stream, subjects);
    catalog = new Catalog(log, stream);
    positions = new Positions(log, stream, catalog);
    reader = new MessageReader(log, stream, index, pages, losses, catalog);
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

  public IndexPages pages() {
    return pages;
  }

  public Catalog catalog() {
    return catalog;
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
    boolean[] isHit = {false};
    index.sequencesAt(
        positions,
        sequence -> {
          losses.add(sequence, sequence);
          isHit[0] = true;
        });
    return isHit[0];
  }

  /** Time of the last message that was stored, in ns since 1970; 0 if there was none. */
  public long lastTime() {
    return lastTime;
  }

  /** What a message counts for the limits; the same as in nats-server. */
  public long size(Message message) {
    long parts = (long) message.subjectLength() + message.headerLength() + message.payloadLength();
    return isFile ? IndexPages.size(parts, 1, message.headerLength() > 0 ? 1 : 0) : parts + 16;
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
    if (!withheld.contains(sequence)) {
      listener.onStored(record);
    }
  }

  /** Keeps consumers from a message that is about to be added or restored. */
  public void withhold(long sequence) {
    withheld.add(sequence);
  }

  /** Whether a consumer will deliver a message. */
  public boolean isWanted(Record message) {
    return listener.wants(message);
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

  /** Takes the messages of a chunk likewise, if {@link #pages} takes it. */
  public void restore(SealedChunk chunk, ChunkSubjects found) {
    pages.restore(chunk, found);
    count += chunk.live();
    bytes += IndexPages.size(found.bytes(), chunk.live(), found.withHeaders());
  }

  /**
   * Takes what else was true at the last checkpoint.
   *
   * @param expected how many messages there were
   */
  public void restored(long expected, long newLast, long newLastTime, long formerlyLost) {
    index.order();
    search.invalidate();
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
      erased = erased.with(sequence, MOST_ERASED_RANGES);
    }
    positions.release(position, erase ? sequence : 0);
    return true;
  }

  /** Frees the place of a message that is detached or has moved. */
  public void release(long position) {
    positions.release(position, 0);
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
    positions.detached(removed);
    if (subjects.count(subject) > 1 && subjects.last(subject) == sequence) {
      subjects.last(subject, search.previous(subject, sequence));
    }
    if (listener != StreamListener.NOBODY && !isPurging) {
      forListener.describe(removed, told);
    }
    subjects.removed(subject, sequence);
    if (sequence == first) {
      advance();
    }
    if (!withheld.remove(sequence) && !isPurging) {
      listener.onRemoved(told);
    }
    return position;
  }

  @Override
  public boolean describe(long sequence, Record into) {
    boolean isThere = index.get(sequence, entry);
    if (isThere) {
      forCallers.describe(entry, into);
    }
    return isThere;
  }

  @Override
  public boolean isIndexResident(long sequence) {
    return !pages.isPagedOut(sequence);
  }

  private void advance() {
    long next = count > 0 ? index.next(first) : 0;
    first = next > 0 ? next : last + 1;
  }

  /** Removes the first message. */
  void removeFirst() {
    remove(first, false);
  }

  public MessageLimits limits() {
    return limits;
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
      index.clear(this::release);
      subjects.clear();
      withheld.clear();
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
    long most = keep == 0 ? count : count(first, chosen) - keep;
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
    return new SubjectFilter(search, patterns, true);
  }

  @Override
  public Filter choice(List<String> patterns) {
    return new SubjectFilter(search, patterns, false);
  }

  @Override
  public long next(long from, Filter filter) {
    return seek(from, filter, Long.MAX_VALUE);
  }

  @Override
  public long seek(long from, Filter filter, long maxSteps) {
    SubjectFilter chosen = (SubjectFilter) filter;
    boolean mayWait = maxSteps == Long.MAX_VALUE;
    pages.mayWait(mayWait);
    try {
      long found = chosen.seek(Math.max(from, first), last, maxSteps);
      while (chosen.isOfConsumer() && withheld.contains(found)) {
        found = chosen.seek(found + 1, last, maxSteps);
      }
      return found <= 0 || mayWait || pages.isResident(found) ? found : -found;
    } catch (PagedOut stopped) {
      return -Math.max(from, stopped.first());
    } finally {
      pages.mayWait(true);
    }
  }

  @Override
  public boolean loadIndex(Runnable whenLoaded) {
    return pages.loadWanted(whenLoaded);
  }

  @Override
  public long searchSteps() {
    return search.steps();
  }

  @Override
  public int subjectCount() {
    return subjects.size();
  }

  @Override
  public boolean contains(long sequence) {
    return pages.isPagedOut(sequence)
        ? index.next(sequence) == sequence
        : index.get(sequence, entry);
  }

  @Override
  public long count(long from, Filter filter) {
    SubjectFilter chosen = (SubjectFilter) filter;
    long all =
        chosen.isAll()
            ? from <= first ? count : index.count(from)
            : chosen.count(from <= first ? 0 : from, last, count);
    return chosen.isOfConsumer() ? all - withheld.count(from, chosen, search) : all;
  }

  @Override
  public @Nullable MessageCount beginCount(long from, Filter filter, long maxSteps) {
    SubjectFilter chosen = (SubjectFilter) filter;
    if (!withheld.isEmpty()) {
      return MessageCount.of(count(from, filter));
    }
    pages.mayWait(maxSteps == Long.MAX_VALUE);
    try {
      return chosen.isAll() || from <= first
          ? MessageCount.of(count(from, filter))
          : chosen.beginCount(from, last, count, maxSteps);
    } catch (PagedOut stopped) {
      return null;
    } finally {
      pages.mayWait(true);
    }
  }

  @Override
  public long firstSince(long time) {
    return reader.firstSince(time, last, null);
  }

  @Override
  public long firstSince(long time, Runnable whenLoaded) {
    return reader.firstSince(time, last, whenLoaded);
  }

  @Override
  public long[] lastPerSubject(long from, Filter filter) {
    SubjectFilter chosen = (SubjectFilter) filter;
    long[] lasts = chosen.lasts(Math.max(from, first), last);
    return chosen.isOfConsumer() ? withheld.without(lasts) : lasts;
  }

  /** The last message with a subject that may have wildcards, 0 if there is none. */
  public long last(String subject) {
    return last(choice(List.of(subject)));
  }

  @Override
  public long last(Filter filter) {
    SubjectFilter chosen = (SubjectFilter) filter;
    long found = chosen.last(last);
    return chosen.isOfConsumer() && withheld.contains(found)
        ? StoredMessages.super.last(filter)
        : found;
  }

  /** Likewise for a subject, but of the messages in flight if there are any. */
  public long latest(String subject) {
    return new SubjectFilter(search, List.of(subject), false).latest(last);
  }

  /** The last message of a literal subject, 0 for none. */
  public long last(byte[] subject, int offset, int length) {
    int number = subjects.find(subject, offset, length);
    return number == SubjectIndex.NONE ? 0 : subjects.last(number);
  }

  /** Whether a message is there, and can be read without the disk. */
  public boolean isCached(long sequence) {
    return reader.isCached(sequence);
  }

  /** The last message up to a sequence of each chosen subject, ascending; {@code max} at most. */
  public long[] lasts(List<String> chosen, long upTo, int max) {
    return new SubjectFilter(search, chosen, false).lastsUpTo(1, Math.min(upTo, last), max);
  }

  @Override
  public SubjectListing subjects(String filter) {
    return subjects.list(new SubjectPattern(filter.getBytes(UTF_8)));
  }

  @Override
  public void deleted(LongConsumer each) {
    long missing = count == 0 ? 0 : last - first + 1 - count;
    search.gaps(first, last, (int) Math.min(missing, MOST_DELETED), each);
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
    long indexes = subjects.memory() + search.selections().memory() + index.bytes();
    return indexes + (isFile ? catalog.memory() : bytes + count * FRAMED);
  }

  /** Frees the room that is left when all messages are gone. */
  public void trim() {
    if (count == 0) {
      subjects.trim();
      search.selections().clear();
    }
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
        consumers,
        catalog.status(bytes));
  }
}
