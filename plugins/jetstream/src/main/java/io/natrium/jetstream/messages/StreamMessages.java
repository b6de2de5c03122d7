package io.natrium.jetstream.messages;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.index.BlockingIndex;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectPattern;
import io.natrium.jetstream.time.ShardTime;
import io.natrium.jetstream.time.WallClock;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkSubjects;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The applied state of a stream's messages: adds, removes and moves them. Most changes may wait for
 * an index that is paged out, so only apply and recovery make them. Readers use {@link #queries}.
 * Owner: the shard.
 */
@NullMarked
public final class StreamMessages {

  private static final int MOST_ERASED_RANGES = 1024;

  /** Bytes of a record in memory beyond what the limits count. */
  private static final int FRAMED = 28;

  /** A subject with so few messages is emptied at once. */
  private static final int FEW = 16;

  private final RecordLog log;
  private final long stream;
  private final boolean isFile;
  private final SubjectIndex subjects = new SubjectIndex();
  private final MessageIndex index = new MessageIndex();
  private final IndexPages pages = new IndexPages(index, subjects);
  private final BlockingIndex blocking = new BlockingIndex(pages);
  private final Totals totals = new Totals();
  private final MessageSearch search = new MessageSearch(subjects, pages, totals, this::isRemoving);
  private final RemovalLookup removal = new RemovalLookup(search);
  private final Entry entry = new Entry();
  private final Entry removed = new Entry();
  private final Record told = new Record();
  private final Describer forListener;
  private final MessageQueries queries;
  private final LostMessages losses = new LostMessages();
  private final Withheld withheld = new Withheld();
  private final MessageReader reader;
  private final Catalog catalog;
  private final Timeline timeline;
  private final Positions positions;
  private final DeferredRemovals deferred;
  private StreamListener listener = StreamListener.NOBODY;

  private Ranges erased = new Ranges();

  private long lastTime;
  private long lost;

  private RemovalCause cause = RemovalCause.ORDINARY;

  /** No messages yet. */
  public StreamMessages(RecordLog log, long stream, Storage storage, ShardTime clock) {
    timeline = new Timeline(clock, pages, totals);
    this.log = log;
    this.stream = stream;
    this.isFile = storage == Storage.FILE;
    forListener = new Describer(stream, subjects);

    deferred = new DeferredRemovals(this, search, log);
    catalog = new Catalog(log, stream);
    positions = new Positions(log, stream, catalog);
    reader = new MessageReader(log, stream, pages, losses, catalog);
    queries =
        new MessageQueries(
            search, reader, removal, withheld, losses, new Describer(stream, subjects), timeline);
  }

  public void listener(StreamListener newListener) {
    listener = newListener;
  }

  public MessageQueries queries() {
    return queries;
  }

  public DeferredRemovals deferred() {
    return deferred;
  }

  /** Whether it still has messages that an applied record removes, so that readers have to wait. */
  public boolean isRemoving() {
    return !deferred.isEmpty();
  }

  /** The index for apply and recovery. */
  public BlockingIndex blocking() {
    return blocking;
  }

  /** The subjects, with those of messages in flight. */
  public SubjectIndex subjects() {
    return subjects;
  }

  /** Number of messages. */
  public long count() {
    return totals.count;
  }

  /** Bytes of all messages as the limits count them. */
  public long bytes() {
    return totals.bytes;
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

  public Timeline timeline() {
    return timeline;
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
    blocking.sequencesAt(
        positions,
        sequence -> {
          losses.add(sequence, sequence);
          isHit[0] = true;
        });
    return isHit[0];
  }

  /** Time of the last message that was stored or skipped, in ns since 1970; 0 if there was none. */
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
    if (sequence > totals.last + 1) {
      lost += sequence - totals.last - 1;
      losses.add(totals.last + 1, sequence - 1);
    }
    long size = size(record.message());
    subjects.stored(subject, sequence);
    index.add(sequence, position, subject, (int) size, record.time());
    if (totals.count++ == 0) {
      totals.first = sequence;
    }
    totals.bytes += size;
    totals.last = sequence;
    lastTime = record.time();
    search.open().changed(sequence, subject, 1);
    if (!withheld.contains(sequence)) {
      listener.onStored(record);
    }
  }

  /** Sets whether consumers are kept from schedules, also from those that are stored already. */
  public void withholdSchedules(boolean wanted) {
    if (withheld.putInEffect(wanted)) {
      listener.onPurged();
    }
  }

  /** The sequence of the schedule on a subject, 0 if it has none. */
  public long scheduleOn(int subject) {
    long last = subjects.last(subject);
    // A schedule rolls its subject up, so it is the first one where others have sent copies. The
    // index knows only a lower bound of that, which may be a message of another subject.
    long sequence = withheld.isSchedule(last, subject) ? last : subjects.first(subject);
    return withheld.isSchedule(sequence, subject) ? sequence : 0;
  }

  public boolean isWithheld(long sequence) {
    return withheld.contains(sequence);
  }

  /** Notes a message with a schedule that is about to be added, or was just restored. */
  public void noteSchedule(Record record) {
    Message message = record.message();
    withheld.add(
        record.sequence(),
        subjects.find(message.buffer(), message.subjectOffset(), message.subjectLength()));
  }

  /** See {@link StreamListener#mayBeInFlight}. */
  public boolean mayBeInFlight(Record message) {
    return listener.mayBeInFlight(message);
  }

  /** See {@link StreamListener#isSettling}. */
  public boolean isSettling() {
    return listener.isSettling();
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
    restore(record.sequence(), position, subject, size(message), record.time());
  }

  private void restore(long sequence, long position, int subject, long size, long time) {
    subjects.stored(subject, sequence);
    index.restore(sequence, position, subject, (int) size, time);
    totals.count++;
    totals.bytes += size;
  }

  /** Takes the messages of a chunk likewise, if {@link #pages} takes it. */
  public void restore(SealedChunk chunk, ChunkSubjects found) {
    pages.restore(chunk, found);
    totals.count += chunk.live();
    totals.bytes += IndexPages.size(found.bytes(), chunk.live(), found.withHeaders());
  }

  /** Takes them with their index entries. */
  public void restoreAll(SealedChunk chunk, ChunkIndex stored) {
    boolean isWhole = chunk.live() == chunk.descriptor().count();
    int[] numbers = subjects.numbers(isWhole ? stored.subjects() : stored.subjects(chunk::isLive));
    for (ChunkIndex.Cursor at = stored.cursor(); at.next(); ) {
      if (isWhole || chunk.isLive(at.ordinal())) {
        restoreEntry(chunk, at, numbers[at.subject()]);
      }
    }
  }

  private void restoreEntry(SealedChunk chunk, ChunkIndex.Cursor at, int subject) {
    long size = IndexPages.size(at.length(), 1, at.hasHeaders() ? 1 : 0);
    restore(at.sequence(), chunk.position(at.ordinal(), at.length()), subject, size, at.time());
  }

  /**
   * Takes what else was true at the last checkpoint.
   *
   * @param expected how many messages there were
   */
  public void restored(long expected, long newLast, long newLastTime, long formerlyLost) {
    blocking.order();
    removal.forget();
    search.invalidate();
    lost = formerlyLost + Math.max(0, expected - totals.count);
    totals.last = newLast;
    lastTime = newLastTime;
    timeline.reset(newLast, newLastTime);
    totals.first = 0;
    advance();
  }

  /** Skips sequences that were taken at a time, such as that of a message that nobody wants. */
  public void skipTo(long newLast, long time) {
    skipTo(newLast);
    lastTime = totals.count == 0 && time >= WallClock.EARLIEST ? time : Math.max(lastTime, time);
  }

  /** Goes on with a later sequence, as if those before it had been there and were removed. */
  public void skipTo(long newLast) {
    if (newLast > totals.last) {
      totals.last = newLast;
      if (totals.count == 0) {
        totals.first = totals.last + 1;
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
    while (!isDetachable(sequence)) {
      blocking.pageIn(entry.sequence);
    }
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

  /** Sets the cause of the removals that follow. The caller sets it back, also after a failure. */
  public void removeFor(RemovalCause next) {
    cause = cause.to(next);
  }

  /** Frees the place of a message that is detached or has moved. */
  public void release(long position) {
    positions.release(position, 0);
  }

  /** Whether {@link #detach} has the index entries that it needs. */
  public boolean isDetachable(long sequence) {
    return !pages.hasPaged() || removal.prepare(sequence, entry) != Lookup.PENDING;
  }

  /**
   * Removes a {@linkplain #isDetachable detachable} message, but not from the log. Never waits.
   *
   * @return its position there; -1 if the message is not there
   */
  public long detach(long sequence) {
    if (!index.remove(sequence, removed)) {
      return -1;
    }
    int subject = removed.subject;
    long position = removed.position;
    if (reader.isWatched()) {
      reader.removing(sequence, position, timeline.clock().now());
    }
    totals.count--;
    totals.bytes -= removed.size;
    positions.detached(removed);
    if (removal.needsPredecessor(removed)) {
      subjects.last(subject, removal.predecessor(removed));
    }
    removal.removed(sequence);
    search.open().changed(sequence, subject, -1);
    if (listener != StreamListener.NOBODY && cause != RemovalCause.PURGE) {
      forListener.describe(removed, told);
    }
    subjects.removed(subject, sequence);
    if (sequence == totals.first) {
      advance();
    }
    if (!withheld.remove(sequence) && cause != RemovalCause.PURGE) {
      if (cause == RemovalCause.EVICTION) {
        listener.onEvicted(told);
      } else {
        listener.onRemoved(told);
      }
    }
    return position;
  }

  /** Never pending: a paged block knows its first message. */
  private void advance() {
    boolean hasNext = totals.count > 0 && index.nextSequence(totals.first, entry) == Lookup.FOUND;
    totals.first = hasNext ? entry.sequence : totals.last + 1;
  }

  /** Removes the oldest messages while there is more than a limit that is positive. */
  public void keepWithin(long maxMessages, long maxBytes) {
    while (exceeds(maxMessages, maxBytes)) {
      remove(totals.first, false);
    }
  }

  /** Goes on with deferred removals until it is known whether the stream exceeds its limits. */
  public void revealRoom(long maxMessages, long maxBytes) {
    while (isRemoving() && exceeds(maxMessages, maxBytes)) {
      deferred.advance(WorkMeter.REMOVAL);
    }
  }

  private boolean exceeds(long maxMessages, long maxBytes) {
    return (maxMessages > 0 && totals.count > maxMessages)
        || (maxBytes > 0 && totals.bytes > maxBytes);
  }

  /** Removes the oldest messages of each subject, so that some are left. */
  public void keepOfEach(long max) {
    for (int subject = subjects.nextWithMore(0, max);
        subject != SubjectIndex.NONE;
        subject = subjects.nextWithMore(subject + 1, max)) {
      keep(subject, max);
    }
  }

  /** Removes the oldest messages of a subject, so that some are left. */
  public void keep(int subject, long max) {
    while (subjects.has(subject) && subjects.count(subject) > max) {
      switch (search.first(subject, entry)) {
        case FOUND -> remove(entry.sequence, false);
        case PENDING -> blocking.pageIn(entry.sequence);
        case ABSENT -> throw new IllegalStateException("The index lacks subject " + subject);
      }
    }
  }

  /** Removes the messages that the last one replaces, by its subject. */
  public void rollUp(Message message, int subject) {
    if (Subjects.hasWildcard(message.buffer(), message.subjectOffset(), message.subjectLength())) {
      // Clients purge the keys that a wildcard stands for by a message on the subject with it.
      purgeInSlices(message.subject(), totals.last);
    } else if (subjects.count(subject) <= FEW) {
      keep(subject, 1);
    } else {
      deferred.add(
          new SubjectFilter(search, new SubjectPattern(subjects.subject(subject))),
          totals.last,
          RemovalCause.ORDINARY);
    }
  }

  /** Removes all messages but the last one. */
  public void rollUpAll() {
    if (totals.count <= FEW) {
      removeBefore(totals.last);
    } else {
      deferred.add(new SubjectFilter(search, List.of(), false), totals.last, RemovalCause.ORDINARY);
    }
  }

  /** Removes the messages of a subject, which may have wildcards, before a sequence. */
  public void purgeInSlices(String subject, long before) {
    deferred.add(new SubjectFilter(search, List.of(subject), false), before, RemovalCause.PURGE);
  }

  void tellPurged() {
    listener.onPurged();
  }

  /** Removes all messages before a sequence. */
  public void removeBefore(long before) {
    while (totals.count > 0 && totals.first < before) {
      remove(totals.first, false);
    }
  }

  /** Removes all messages before a sequence; goes on with that if there is none behind. */
  public long purgeBefore(long before) {
    long former = totals.count;
    removeFor(RemovalCause.PURGE);
    try {
      if (before > totals.last) {
        while (totals.count > 0 && reader.isWatched() && !pages.hasPaged()) {
          remove(totals.first, false);
        }
        positions.releaseAll(pages);
        search.invalidate();
        removal.forget();
        subjects.clear();
        withheld.clear();
        deferred.clear();
        totals.count = 0;
        totals.bytes = 0;
        totals.first = totals.last + 1;
        skipTo(before - 1);
      } else {
        removeBefore(before);
      }
    } finally {
      removeFor(RemovalCause.ORDINARY);
    }
    listener.onPurged();
    return former - totals.count;
  }

  /**
   * Removes the messages of some subjects before a sequence, the oldest first, so that some are
   * left.
   */
  public long purge(List<String> patterns, long before, long keep) {
    SubjectFilter filter = new SubjectFilter(search, patterns, false);
    long max = keep == 0 ? totals.count : filter.count() - keep;
    long gone = 0;
    removeFor(RemovalCause.PURGE);
    try {
      // The record behind the last batch of a purge must not load the chunks again to find nothing.
      boolean mayLoad = pages.hasPaged() && before > totals.first + 1;
      Cursor cursor = new Cursor().at(Math.max(totals.first, mayLoad ? filter.lowerBound() : 0));
      while (gone < max && cursor.sequence < before) {
        Lookup next = filter.seek(cursor, ReadQueue.SLICE_STEPS);
        if (next == Lookup.ABSENT || cursor.sequence >= before) {
          break;
        }
        if (next == Lookup.PENDING) {
          blocking.pageIn(cursor.sequence);
        } else {
          remove(cursor.sequence++, false);
          gone++;
        }
      }
    } finally {
      removeFor(RemovalCause.ORDINARY);
    }
    listener.onPurged();
    return gone;
  }

  /** Moves a message within the log. */
  public void move(long sequence, long to) {
    blocking.move(sequence, to);
  }

  /** Sequence of the first message; one more than the last if there is none. */
  public long firstSequence() {
    return totals.first;
  }

  /** Sequence of the last message that was stored, whether it is there or not. */
  public long lastSequence() {
    return totals.last;
  }

  /** Reads this server's copy of a message for apply or recovery. Waits for the local disk. */
  public ReadResult readBlocking(long sequence, Record into) {
    return blocking.get(sequence, entry)
        ? reader.readAt(sequence, entry.position, into)
        : ReadResult.DELETED;
  }

  /** Bytes of heap that the messages and their indexes take, roughly. */
  public long memory() {
    long indexes = subjects.memory() + search.selections().memory() + index.bytes();
    return indexes + (isFile ? catalog.memory() : totals.bytes + totals.count * FRAMED);
  }

  /** Frees the room that is left when all messages are gone. */
  public void trim() {
    if (totals.count == 0) {
      subjects.trim();
      search.selections().clear();
    }
  }

  /** The messages at this moment. */
  public StreamInfo.State info(int consumers) {
    long from = totals.count == 0 && totals.last == 0 ? 0 : totals.first;
    return new StreamInfo.State(
        totals.count,
        totals.bytes,
        from,
        totals.count == 0 ? 0 : reader.time(totals.first),
        totals.last,
        lastTime,
        subjects.size(),
        totals.gaps(),
        losses.listed(),
        consumers,
        catalog.status(totals.bytes));
  }
}
