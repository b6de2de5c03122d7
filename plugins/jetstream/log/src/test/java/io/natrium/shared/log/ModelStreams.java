package io.natrium.shared.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.chunk.Codec;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Streams at their simplest, to see what a log makes of them: a limit for the number of messages,
 * which nobody writes down when it removes one; removals and purges, which are records; and a last
 * sequence that outlives its message.
 */
public final class ModelStreams implements RecordLog.Applier {

  public static final class Stream {
    public final TreeMap<Long, Long> positions = new TreeMap<>();
    long limit;
    public long last;

    /** Sequence of the next message that is added. */
    long next = 1;
  }

  /** The stream whose messages have 30 kB on average. */
  public static final long LARGE = 77;

  public final Map<Long, Stream> streams = new TreeMap<>();
  public final Set<Long> damaged = new TreeSet<>();
  final Map<Long, Codec> codecs = new TreeMap<>();
  public RecordLog log;
  public Runnable onCheckpoint = () -> {};
  public Consumer<Record> onApply = record -> {};
  public int applied;
  public int losses;
  public int checkpoints;
  public int moves;
  public int unreleased;
  public IOException rejected;
  boolean isLost;

  /** The payload that a message has: a function of what it is. */
  public static byte[] payload(long stream, long sequence, int length) {
    byte[] payload = new byte[length];
    new Random(stream * 31 + sequence).nextBytes(payload);
    if (stream == 2) {
      Arrays.fill(payload, length / 3, length, (byte) 2); // so that it can be compressed
    }
    return payload;
  }

  public static int length(long stream, long sequence) {
    int random = new Random(stream * 17 + sequence).nextInt(1000);
    if (stream == LARGE) {
      return 60 * random;
    }
    return random < 5 ? random * 10_000 : random / 4;
  }

  public void create(long stream, long limit) {
    add(RecordType.STREAM, stream, limit, "limit", new byte[0]);
  }

  public void publish(long stream) {
    Stream to = streams.get(stream);
    long sequence = to.next++;
    add(
        RecordType.MESSAGE,
        stream,
        sequence,
        "subject." + sequence % 10,
        payload(stream, sequence, length(stream, sequence)));
  }

  public void skip(long stream, int sequences) {
    streams.get(stream).next += sequences;
  }

  public void remove(long stream, long sequence) {
    add(RecordType.REMOVED, stream, sequence, "", new byte[0]);
  }

  public void erase(long stream, long sequence) {
    add(RecordType.REMOVED, stream, sequence, "erase", new byte[0]);
  }

  public void purge(long stream, long upTo) {
    add(RecordType.PURGED, stream, upTo, "", new byte[0]);
  }

  private void add(RecordType type, long stream, long sequence, String subject, byte[] payload) {
    Message from = Message.of(subject, null, null, payload);
    Record record = new Record().set(type, stream, sequence, 1);
    record
        .message()
        .wrap(from.buffer())
        .subject(from.subjectOffset(), from.subjectLength())
        .payload(from.payloadOffset(), from.payloadLength());
    record.compress(true);
    log.add(record);
  }

  @Override
  public void restore(Record record, long position) {
    if (record.type() == RecordType.STREAM) {
      Stream stream = new Stream();
      stream.limit = record.sequence();
      stream.last = Long.parseLong(new String(record.message().payload(), UTF_8));
      stream.next = stream.last + 1;
      streams.put(record.stream(), stream);
    } else {
      Stream stream = streams.get(record.stream());
      if (stream == null) {
        log.release(position); // as the server does when damage has taken the stream's state
      } else if (!stream.positions.isEmpty() && stream.positions.lastKey() >= record.sequence()) {
        throw new AssertionError("Out of order: " + record.sequence());
      } else {
        stream.positions.put(record.sequence(), position);
      }
    }
  }

  @Override
  public void apply(Record record, long position) {
    Stream stream = streams.computeIfAbsent(record.stream(), number -> new Stream());
    switch (record.type()) {
      case STREAM -> stream.limit = record.sequence();
      case MESSAGE -> {
        if (record.sequence() <= stream.last) {
          throw new AssertionError("Applied twice: " + record.sequence());
        }
        stream.last = record.sequence();
        stream.next = Math.max(stream.next, stream.last + 1);
        stream.positions.put(record.sequence(), position);
        while (stream.positions.size() > stream.limit) {
          log.release(stream.positions.pollFirstEntry().getValue());
        }
      }
      case REMOVED -> {
        Long removed = stream.positions.remove(record.sequence());
        if (removed != null && record.message().subjectLength() > 0) {
          log.erase(removed);
        } else if (removed != null) {
          log.release(removed);
        } else if (record.message().subjectLength() > 0) {
          log.eraseCopies(record.stream(), record.sequence());
        }
      }
      case PURGED -> releaseInSteps(stream.positions.headMap(record.sequence(), true));
      default -> throw new AssertionError(record.type());
    }
    onApply.accept(record);
    applied++;
  }

  private void releaseInSteps(Map<Long, Long> purged) {
    ArrayDeque<Long> positions = new ArrayDeque<>(purged.values());
    purged.clear();
    unreleased += positions.size();
    log.releaseInSteps(
        () -> {
          for (int i = 0; i < 10 && !positions.isEmpty(); i++) {
            log.release(positions.remove());
            unreleased--;
          }
          return !positions.isEmpty();
        });
  }

  @Override
  public void applied() {}

  @Override
  public void rejected(IOException cause, boolean lost) {
    rejected = cause;
    isLost = lost;
    streams.values().forEach(stream -> stream.next = stream.last + 1);
  }

  @Override
  public void moved(long stream, long sequence, long from, long to) {
    if (!streams.get(stream).positions.replace(sequence, from, to)) {
      throw new AssertionError("Moved from elsewhere: " + stream + "/" + sequence);
    }
    moves++;
  }

  @Override
  public void checkpoint() {
    if (unreleased > 0) {
      throw new AssertionError("A checkpoint lists " + unreleased + " purged messages");
    }
    onCheckpoint.run();
    checkpoints++;
    streams.forEach(
        (number, stream) ->
            add(
                RecordType.STREAM,
                number,
                stream.limit,
                "",
                Long.toString(stream.last).getBytes(UTF_8)));
  }

  @Override
  public void lost() {
    losses++;
  }

  @Override
  public void damaged(LongPredicate positions) {
    streams
        .values()
        .forEach(
            stream ->
                stream.positions.forEach(
                    (sequence, position) -> {
                      if (positions.test(position)) {
                        damaged.add(sequence);
                      }
                    }));
  }

  @Override
  public Map<Long, Codec> codecs() {
    return Map.copyOf(codecs);
  }

  /** Whether all is applied, and the log takes more. */
  public boolean isCaughtUp() {
    return log.waiting() == 0 && !log.isThrottled();
  }

  /** What is there, without positions. */
  public String state() {
    StringBuilder state = new StringBuilder();
    streams.forEach(
        (number, stream) ->
            state(state, number, stream.limit, stream.last, stream.positions.keySet()));
    return state.toString();
  }

  static void state(
      StringBuilder to, long number, long limit, long last, Collection<Long> sequences) {
    to.append(number).append(": limit ").append(limit).append(" last ").append(last);
    to.append(' ').append(sequences).append('\n');
  }

  /** Reads every message, of which none may be damaged. */
  public void verify() {
    int unreadable = unreadable();
    if (unreadable > 0) {
      throw new AssertionError(unreadable + " messages cannot be read");
    }
  }

  /** Reads every message and compares its payload. Returns how many are known to be damaged. */
  int unreadable() {
    int unreadable = 0;
    Record record = new Record();
    for (Map.Entry<Long, Stream> stream : streams.entrySet()) {
      for (Map.Entry<Long, Long> message : stream.getValue().positions.entrySet()) {
        long sequence = message.getKey();
        try {
          log.read(message.getValue(), record);
        } catch (IOException damaged) {
          unreadable++;
          continue;
        }
        byte[] expected = payload(stream.getKey(), sequence, length(stream.getKey(), sequence));
        if (record.stream() != stream.getKey()
            || record.sequence() != sequence
            || !Arrays.equals(expected, record.message().payload())) {
          throw new AssertionError("Another message than " + stream.getKey() + "/" + sequence);
        }
      }
    }
    return unreadable;
  }
}
