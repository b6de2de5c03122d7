package io.natrium.jetstream.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectListing;
import io.natrium.jetstream.index.SubjectPattern;
import io.natrium.jetstream.index.Waiter;
import io.natrium.shared.log.Record;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Answers questions about the messages of a stream, and never waits for a disk. Owner: the shard.
 */
@NullMarked
public final class MessageQueries implements StoredMessages {

  private final MessageSearch search;
  private final Totals totals;
  private final SubjectIndex subjects;
  private final MessageIndex index;
  private final IndexPages pages;
  private final MessageReader reader;
  private final RemovalLookup removal;
  private final Withheld withheld;
  private final LostMessages losses;
  private final Describer describer;
  private final Timeline timeline;
  private final Entry entry = new Entry();
  private LongConsumer onSettled = sequence -> {};

  MessageQueries(
      MessageSearch search,
      MessageReader reader,
      RemovalLookup removal,
      Withheld withheld,
      LostMessages losses,
      Describer describer,
      Timeline timeline) {
    this.timeline = timeline;
    this.search = search;
    this.reader = reader;
    this.removal = removal;
    this.withheld = withheld;
    this.losses = losses;
    this.describer = describer;
    totals = search.totals();
    subjects = search.subjects();
    index = search.index();
    pages = search.pages();
  }

  /** Sets who takes the messages that no consumer needs any more. */
  public void onSettled(LongConsumer listener) {
    onSettled = listener;
  }

  @Override
  public Filter consumerFilter(List<String> patterns) {
    return new SubjectFilter(search, patterns, true);
  }

  @Override
  public Filter filter(List<String> patterns) {
    return new SubjectFilter(search, patterns, false);
  }

  @Override
  public long firstSequence() {
    return totals.first;
  }

  @Override
  public long lastSequence() {
    return totals.last;
  }

  @Override
  public boolean hasGaps() {
    return totals.gaps() > 0;
  }

  @Override
  public boolean mayContain(long sequence) {
    return presence(sequence) != Lookup.ABSENT;
  }

  @Override
  public Lookup contains(long sequence, Waiter waiter) {
    return pages.awaitIfPending(presence(sequence), entry, waiter);
  }

  private Lookup presence(long sequence) {
    Lookup next = index.nextSequence(sequence, entry);
    return next == Lookup.FOUND ? Lookup.of(entry.sequence == sequence) : next;
  }

  /** Looks up the index entry of a message. */
  public Lookup find(long sequence, Entry into, Waiter waiter) {
    return pages.awaitIfPending(index.get(sequence, into), into, waiter);
  }

  /** Looks up the index entry of the first message from one sequence to another. */
  public Lookup next(long from, long to, Entry into, Waiter waiter) {
    Lookup result = index.next(from, into);
    return into.sequence > to ? Lookup.ABSENT : pages.awaitIfPending(result, into, waiter);
  }

  /** Looks up the index entry of the oldest message of a subject. */
  public Lookup oldest(int subject, Entry into, Waiter waiter) {
    Lookup result = subjects.has(subject) ? search.first(subject, into) : Lookup.ABSENT;
    return result == Lookup.FOUND
        ? find(into.sequence, into, waiter)
        : pages.awaitIfPending(result, into, waiter);
  }

  /**
   * What the oldest message of a subject counts for the limits; 0 unless {@link #oldest} finds it.
   */
  public long oldestSize(int subject) {
    return subjects.has(subject)
            && search.first(subject, entry) == Lookup.FOUND
            && index.get(entry.sequence, entry) == Lookup.FOUND
        ? entry.size
        : 0;
  }

  @Override
  public Lookup seek(Cursor cursor, Filter filter, long maxSteps, Waiter waiter) {
    if (search.isRemoving()) {
      return defer(waiter);
    }
    Lookup result = scan(cursor, (SubjectFilter) filter, maxSteps);
    return result == Lookup.FOUND && pages.isPagedOut(cursor.sequence)
        ? pages.await(cursor.sequence, waiter)
        : pages.awaitIfPending(result, cursor, waiter);
  }

  private Lookup scan(Cursor cursor, SubjectFilter chosen, long maxSteps) {
    Lookup result = chosen.seek(cursor.at(Math.max(cursor.sequence, totals.first)), maxSteps);
    while (result == Lookup.FOUND && chosen.isOfConsumer() && withheld.contains(cursor.sequence)) {
      result = chosen.seek(cursor.at(cursor.sequence + 1), maxSteps);
    }
    return result;
  }

  @Override
  public Lookup peek(Cursor cursor, Filter filter, long maxSteps) {
    index.readsAhead(false);
    try {
      return scan(cursor, (SubjectFilter) filter, maxSteps);
    } finally {
      index.readsAhead(true);
    }
  }

  @Override
  public boolean isPagedOut(long sequence) {
    return pages.isPagedOut(sequence);
  }

  @Override
  public long earliestTime(long sequence) {
    index.readsAhead(false);
    try {
      return switch (index.next(sequence, entry)) {
        case FOUND -> storedAt(entry.sequence, entry.time());
        case PENDING ->
            storedAt(pages.firstSequence(entry.sequence), pages.firstTime(entry.sequence));
        case ABSENT -> Long.MAX_VALUE;
      };
    } finally {
      index.readsAhead(true);
    }
  }

  @Override
  public long size() {
    return totals.count;
  }

  @Override
  public long bytes() {
    return totals.bytes;
  }

  @Override
  public Lookup defer(Waiter waiter) {
    return pages.defer(waiter);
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
  public MessageCount count(long from, Filter filter) {
    FilterCount count = new FilterCount(search, (SubjectFilter) filter, withheld, from);
    search.open().add(count);
    return count;
  }

  /** Counts all messages of a {@link #filter} in one piece, from the subject index alone. */
  public long countAtOnce(Filter filter) {
    return ((SubjectFilter) filter).count();
  }

  @Override
  public Query<Long> firstSince(long time) {
    return new TimeSearch(pages, reader, totals, timeline, 0, time);
  }

  @Override
  public Query<Long> firstBehind(long date) {
    return new TimeSearch(pages, reader, totals, timeline, timeline.lastStepBefore(date), date);
  }

  @Override
  public long storedAt(long sequence, long date) {
    return timeline.storedAt(sequence, date);
  }

  @Override
  public Query<long[]> lastPerSubject(long from, long to, Filter filter) {
    return beginLasts(from, to, filter);
  }

  @Override
  public long[] lastPerSubjectAtOnce(long from, long to, Filter filter) {
    return beginLasts(from, to, filter).finish();
  }

  private LastPerSubject beginLasts(long from, long to, Filter filter) {
    return new LastPerSubject(
        search,
        (SubjectFilter) filter,
        withheld,
        Math.max(from, totals.first),
        Math.min(to, totals.last));
  }

  /**
   * Begins to look for the last message up to a sequence of at most so many subjects, ascending.
   *
   * @param upTo is asked in each slice. It may grow for as long as no message lies behind it
   */
  public Query<long[]> lastsUpTo(Filter filter, LongSupplier upTo, int max) {
    LastsUpTo query = new LastsUpTo(search, (SubjectFilter) filter, upTo, max);
    search.open().add(query);
    return query;
  }

  /** The last message with a subject that may have wildcards, in one piece; 0 if there is none. */
  public long last(String subject) {
    return last(filter(List.of(subject)));
  }

  @Override
  public long last(Filter filter) {
    return findLast(filter).finish();
  }

  @Override
  public LastMessage findLast(Filter filter) {
    return new LastMessage(search, (SubjectFilter) filter, withheld);
  }

  @Override
  public boolean isNarrow(Filter filter) {
    return ((SubjectFilter) filter).isNarrow();
  }

  @Override
  public ReadQueue readers() {
    return pages.readers();
  }

  /** The last message of a literal subject, 0 for none. */
  public long last(byte[] subject, int offset, int length) {
    int number = subjects.find(subject, offset, length);
    return number == SubjectIndex.NONE ? 0 : subjects.last(number);
  }

  /** Like {@link #last(String)}, but of the messages in flight if there are any. */
  public long latest(String subject) {
    long[] max = {0};
    new SubjectFilter(search, List.of(subject), false)
        .forEach(each -> max[0] = Math.max(max[0], subjects.latest(each)));
    return max[0];
  }

  @Override
  public void describeLasts(Consumer<Record> each) {
    Record record = new Record();
    Entry last = new Entry();
    new SubjectFilter(search, List.of(), false)
        .forEach(
            subject -> {
              last.subject = subject;
              last.sequence = subjects.last(subject);
              if (last.sequence != 0) {
                describer.describe(last, record);
                each.accept(record);
              }
            });
  }

  @Override
  public SubjectListing subjects(String filter) {
    search.spend(subjects.size());
    return subjects.list(new SubjectPattern(filter.getBytes(UTF_8)));
  }

  @Override
  public Query<long[]> deleted(int max) {
    return new GapSearch(pages, totals, max);
  }

  @Override
  public ReadResult read(long sequence, Record into, Waiter waiter) {
    return awaitsRemovals(waiter) ? ReadResult.PENDING : reader.read(sequence, into, waiter);
  }

  /**
   * Reads a single message like {@link #read}, but pages no index entries in. So the entry of the
   * message need not be resident afterwards.
   */
  public ReadResult get(long sequence, Record into, Waiter waiter) {
    return awaitsRemovals(waiter) ? ReadResult.PENDING : reader.get(sequence, into, waiter);
  }

  private boolean awaitsRemovals(Waiter waiter) {
    return search.isRemoving() && defer(waiter) == Lookup.PENDING;
  }

  @Override
  public MessageReader reader() {
    return reader;
  }

  @Override
  public Lookup describe(long sequence, Record into) {
    Lookup result = index.get(sequence, entry);
    if (result == Lookup.FOUND) {
      describer.describe(entry, into);
    }
    return result;
  }

  @Override
  public boolean awaitsRepair() {
    return losses.awaitsRepair();
  }

  @Override
  public Lookup prepareRemoval(long sequence, Waiter waiter) {
    return pages.hasPaged()
        ? pages.awaitIfPending(removal.prepare(sequence, entry), entry, waiter)
        : Lookup.FOUND;
  }

  @Override
  public void settled(long sequence) {
    // A consumer may acknowledge a schedule that it got before the retention changed.
    if (!withheld.contains(sequence)) {
      onSettled.accept(sequence);
    }
  }
}
