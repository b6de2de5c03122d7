package io.natrium.jetstream.consumer.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectListing;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageCount;
import io.natrium.jetstream.messages.MessageReader;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/** The messages of a stream in a sorted map: slow, and obviously right. */
public final class SimpleStream implements StoredMessages {

  /** To how many ns {@link #earliestTime} rounds down; a power of two. */
  public long resolution = 1;

  /** A message. */
  public record Stored(long time, Message message) {}

  private record Finished<T>(T result) implements Query<T> {
    @Override
    public Lookup advance(Waiter waiter) {
      return Lookup.FOUND;
    }
  }

  public final TreeMap<Long, Stored> messages = new TreeMap<>();
  private final Record asked = new Record();
  public long last;

  /** The steps that it takes to pass over a message of another subject. */
  public long stepsPerMiss;

  private long steps;
  private final ArrayDeque<Runnable> loads = new ArrayDeque<>();
  private final ReadQueue queue = new ReadQueue(loads::add);

  /** Says which messages have to be loaded first. */
  public BooleanSupplier isCold = () -> false;

  /** What retention does. */
  public LongConsumer settled = messages::remove;

  /** Stores a message and gives its sequence. */
  public long store(String subject, String payload, long time) {
    return store(Message.of(subject, null, null, payload.getBytes(UTF_8)), time);
  }

  public long store(Message message, long time) {
    messages.put(++last, new Stored(time, message));
    return last;
  }

  @Override
  public Filter filter(List<String> subjects) {
    List<byte[]> patterns = subjects.stream().map(each -> each.getBytes(UTF_8)).toList();
    return record -> matches(patterns, record.message());
  }

  private static boolean matches(List<byte[]> patterns, Message message) {
    for (byte[] each : patterns) {
      if (Subjects.matches(
          each, message.buffer(), message.subjectOffset(), message.subjectLength())) {
        return true;
      }
    }
    return patterns.isEmpty();
  }

  private boolean matches(Filter filter, Stored stored) {
    return filter.matches(point(0, stored, asked));
  }

  private static Record point(long sequence, Stored stored, Record into) {
    Message from = stored.message();
    into.set(RecordType.MESSAGE, 1, sequence, stored.time());
    into.message().wrap(from.buffer()).subject(from.subjectOffset(), from.subjectLength());
    into.message().headers(from.headerOffset(), from.headerLength());
    into.message().payload(from.payloadOffset(), from.payloadLength());
    return into;
  }

  @Override
  public long firstSequence() {
    return messages.isEmpty() ? last + 1 : messages.firstKey();
  }

  @Override
  public long lastSequence() {
    return last;
  }

  public long next(long from, Filter filter) {
    for (Map.Entry<Long, Stored> each : messages.tailMap(from).entrySet()) {
      if (matches(filter, each.getValue())) {
        return each.getKey();
      }
    }
    return 0;
  }

  @Override
  public Lookup seek(Cursor cursor, Filter filter, long maxSteps, Waiter waiter) {
    Lookup found = peek(cursor, filter, maxSteps);
    return found == Lookup.PENDING ? defer(waiter) : found;
  }

  @Override
  public boolean isPagedOut(long sequence) {
    return false;
  }

  @Override
  public long earliestTime(long sequence) {
    return messages.ceilingEntry(sequence).getValue().time() & -resolution;
  }

  @Override
  public long size() {
    return messages.size();
  }

  @Override
  public long bytes() {
    return messages.values().stream().mapToLong(each -> each.message().payloadLength()).sum();
  }

  @Override
  public Lookup peek(Cursor cursor, Filter filter, long maxSteps) {
    long start = steps;
    for (Map.Entry<Long, Stored> each : messages.tailMap(cursor.sequence).entrySet()) {
      cursor.at(each.getKey());
      if (steps - start >= maxSteps) {
        return Lookup.PENDING;
      }
      if (matches(filter, each.getValue())) {
        return Lookup.FOUND;
      }
      steps += stepsPerMiss;
    }
    return Lookup.ABSENT;
  }

  @Override
  public Lookup defer(Waiter waiter) {
    queue.defer(waiter);
    return Lookup.PENDING;
  }

  @Override
  public Filter consumerFilter(List<String> subjects) {
    return filter(subjects);
  }

  @Override
  public boolean hasGaps() {
    return messages.size() <= last - firstSequence();
  }

  @Override
  public boolean mayContain(long sequence) {
    return contains(sequence);
  }

  @Override
  public MessageReader reader() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean awaitsRepair() {
    return false;
  }

  @Override
  public Lookup prepareRemoval(long sequence, Waiter waiter) {
    return Lookup.FOUND;
  }

  @Override
  public long last(Filter filter) {
    return LongStream.of(lastPerSubjectAtOnce(0, last, filter)).max().orElse(0);
  }

  @Override
  public void describeLasts(java.util.function.Consumer<Record> each) {
    for (long sequence : lastPerSubjectAtOnce(0, last, filter(List.of()))) {
      each.accept(point(sequence, messages.get(sequence), new Record()));
    }
  }

  @Override
  public Query<long[]> lastPerSubject(long from, long to, Filter filter) {
    return new Finished<>(lastPerSubjectAtOnce(from, to, filter));
  }

  /** With a cost for misses, a count is finished only at the third attempt. */
  @Override
  public MessageCount count(long from, Filter filter) {
    return new MessageCount() {

      private int attempts = stepsPerMiss == 0 ? 1 : 3;

      @Override
      public Lookup advance(long more, Waiter waiter) {
        return --attempts <= 0 || more == Long.MAX_VALUE ? Lookup.FOUND : defer(waiter);
      }

      @Override
      public void close() {
        attempts = 0;
      }

      @Override
      public long value() {
        return countAll(from, filter);
      }
    };
  }

  @Override
  public long searchSteps() {
    return steps;
  }

  @Override
  public Lookup contains(long sequence, Waiter waiter) {
    return Lookup.of(contains(sequence));
  }

  public boolean contains(long sequence) {
    return messages.containsKey(sequence);
  }

  public long countAll(long from, Filter filter) {
    long count = 0;
    for (Stored each : messages.tailMap(from).values()) {
      count += matches(filter, each) ? 1 : 0;
    }
    return count;
  }

  @Override
  public Query<Long> firstSince(long time) {
    return new Finished<>(
        messages.entrySet().stream()
            .filter(each -> each.getValue().time() >= time)
            .findFirst()
            .map(Map.Entry::getKey)
            .orElse(last + 1));
  }

  @Override
  public long[] lastPerSubjectAtOnce(long from, long to, Filter filter) {
    Map<String, Long> lasts = new TreeMap<>();
    messages.forEach(
        (sequence, stored) -> {
          if (matches(filter, stored)) {
            lasts.put(stored.message().subject(), sequence);
          }
        });
    return lasts.values().stream()
        .filter(each -> each >= from && each <= to)
        .mapToLong(x -> x)
        .sorted()
        .toArray();
  }

  /** Ends the oldest load, or the round in which a reader was deferred; false if there is none. */
  public boolean endLoad() {
    Runnable whenLoaded = loads.poll();
    if (whenLoaded != null) {
      whenLoaded.run();
    }
    return whenLoaded != null;
  }

  @Override
  public ReadResult read(long sequence, Record into, Waiter waiter) {
    if (!waiter.isWaiting() && isCold.getAsBoolean()) {
      waiter.suspend();
      loads.add(waiter.whenLoaded());
    }
    return waiter.isWaiting() ? ReadResult.PENDING : read(sequence, into);
  }

  public ReadResult read(long sequence, Record into) {
    return describe(sequence, into) == Lookup.FOUND ? ReadResult.FOUND : ReadResult.DELETED;
  }

  @Override
  public Lookup describe(long sequence, Record into) {
    Stored stored = messages.get(sequence);
    if (stored != null) {
      point(sequence, stored, into);
    }
    return Lookup.of(stored != null);
  }

  @Override
  public int subjectCount() {
    return lastPerSubjectAtOnce(0, last, filter(List.of())).length;
  }

  @Override
  public SubjectListing subjects(String filter) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Query<long[]> deleted(int max) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void settled(long sequence) {
    settled.accept(sequence);
  }

  @Override
  public ReadQueue readers() {
    return queue;
  }

  @Override
  public boolean isNarrow(Filter filter) {
    return true;
  }

  @Override
  public Query<Long> findLast(Filter filter) {
    return new Query<>() {
      @Override
      public Lookup advance(Waiter waiter) {
        return Lookup.of(result() != 0);
      }

      @Override
      public Long result() {
        return last(filter);
      }
    };
  }

  @Override
  public Query<Long> firstBehind(long date) {
    return firstSince(date);
  }

  @Override
  public long storedAt(long sequence, long date) {
    return date;
  }
}
