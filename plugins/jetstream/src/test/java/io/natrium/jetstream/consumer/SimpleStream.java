package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.SubjectListing;
import io.natrium.jetstream.messages.MessageCount;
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

/** The messages of a stream in a sorted map: slow, and obviously right. */
final class SimpleStream implements StoredMessages {

  /** A message. */
  record Stored(long time, Message message) {}

  final TreeMap<Long, Stored> messages = new TreeMap<>();
  private final Record asked = new Record();
  long last;

  /** The steps that it takes to pass over a message of another subject. */
  long stepsPerMiss;

  private long steps;

  /** Says which messages have to be loaded first. */
  BooleanSupplier isCold = () -> false;

  private final ArrayDeque<Runnable> loads = new ArrayDeque<>();

  /** What retention does. */
  LongConsumer settled = messages::remove;

  /** Stores a message and gives its sequence. */
  long store(String subject, String payload, long time) {
    return store(Message.of(subject, null, null, payload.getBytes(UTF_8)), time);
  }

  long store(Message message, long time) {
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

  @Override
  public long next(long from, Filter filter) {
    for (Map.Entry<Long, Stored> each : messages.tailMap(from).entrySet()) {
      if (matches(filter, each.getValue())) {
        return each.getKey();
      }
    }
    return 0;
  }

  @Override
  public long seek(long from, Filter filter, long maxSteps) {
    long start = steps;
    for (Map.Entry<Long, Stored> each : messages.tailMap(from).entrySet()) {
      if (steps - start >= maxSteps) {
        return -each.getKey();
      }
      if (matches(filter, each.getValue())) {
        return each.getKey();
      }
      steps += stepsPerMiss;
    }
    return 0;
  }

  /** With a cost for misses, a count is finished only at the third attempt. */
  @Override
  public MessageCount beginCount(long from, Filter filter, long maxSteps) {
    return new MessageCount() {
      private long value = count(from, filter);
      private int attempts = stepsPerMiss == 0 ? 1 : 3;

      @Override
      public boolean advance(long more) {
        return --attempts <= 0 || more == Long.MAX_VALUE;
      }

      @Override
      public void removed(long sequence) {
        value -= sequence >= from ? 1 : 0;
      }

      @Override
      public long value() {
        return value;
      }
    };
  }

  @Override
  public long searchSteps() {
    return steps;
  }

  @Override
  public boolean contains(long sequence) {
    return messages.containsKey(sequence);
  }

  @Override
  public long count(long from, Filter filter) {
    long count = 0;
    for (Stored each : messages.tailMap(from).values()) {
      count += matches(filter, each) ? 1 : 0;
    }
    return count;
  }

  @Override
  public long firstSince(long time) {
    return messages.entrySet().stream()
        .filter(each -> each.getValue().time() >= time)
        .findFirst()
        .map(Map.Entry::getKey)
        .orElse(0L);
  }

  @Override
  public long[] lastPerSubject(long from, Filter filter) {
    Map<String, Long> lasts = new TreeMap<>();
    messages.forEach(
        (sequence, stored) -> {
          if (matches(filter, stored)) {
            lasts.put(stored.message().subject(), sequence);
          }
        });
    return lasts.values().stream()
        .filter(each -> each >= from)
        .mapToLong(x -> x)
        .sorted()
        .toArray();
  }

  @Override
  public boolean load(long sequence, Runnable whenLoaded) {
    return !(isCold.getAsBoolean() && loads.add(whenLoaded));
  }

  /** Ends the oldest load; false if there is none. */
  boolean endLoad() {
    Runnable whenLoaded = loads.poll();
    if (whenLoaded != null) {
      whenLoaded.run();
    }
    return whenLoaded != null;
  }

  @Override
  public ReadResult read(long sequence, Record into) {

    return describe(sequence, into) ? ReadResult.FOUND : ReadResult.DELETED;
  }

  @Override
  public boolean describe(long sequence, Record into) {
    Stored stored = messages.get(sequence);
    if (stored != null) {
      point(sequence, stored, into);
    }
    return stored != null;
  }

  @Override
  public int subjectCount() {
    return lastPerSubject(0, filter(List.of())).length;
  }

  @Override
  public SubjectListing subjects(String filter) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void deleted(LongConsumer each) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void settled(long sequence) {
    settled.accept(sequence);
  }
}
