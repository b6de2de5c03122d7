package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.math.BigInteger;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts: a publisher says by how much the number of a subject changes, and the last message of the
 * subject has the sum. One that comes from another stream brings the sum there, and changes the
 * number by what that has grown. Owner: the shard.
 */
public final class Counters {

  private static final int MOST_KNOWN = 4096;

  /** Digits of an increment: to add longer numbers would hold up other streams. */
  private static final int MOST_DIGITS = 1_000;

  private static final String SOURCES = "Nats-Counter-Sources";

  /**
   * What a message says.
   *
   * @param value the number
   * @param sources for each stream and subject that it has counts from, the last number there
   */
  private record Total(BigInteger value, Map<String, Map<String, String>> sources) {

    static final Total ZERO = new Total(BigInteger.ZERO, Map.of());
  }

  private final StreamMessages messages;

  /** What messages say that are in flight, or were written lately, by sequence. */
  private final Map<Long, Total> known = new LinkedHashMap<>();

  private Message passed;
  private String value = "";

  Counters(StreamMessages messages) {
    this.messages = messages;
  }

  /** An increment, null if it is invalid. */
  static BigInteger number(String text) {
    try {
      return text.length() > MOST_DIGITS ? null : new BigInteger(text);
    } catch (NumberFormatException invalid) {
      return null;
    }
  }

  /** Gives away the message to store of the last one that was counted. */
  Message takePassed() {
    Message taken = passed;
    passed = null;
    return taken;
  }

  /** The number after the last one that was counted. */
  String value() {
    return value;
  }

  /**
   * Counts.
   *
   * @param headers have an increment that is valid
   * @param last the message before it on its subject, which it {@link #knows}; 0 for none
   * @param sequence that the message gets if it is stored
   * @return an error, or null
   */
  ApiError count(Message message, PublishHeaders headers, long last, long sequence) {
    try {
      Total before = last == 0 ? Total.ZERO : known.get(last);
      byte[] block = message.headers();
      BigInteger change = number(headers.text(PublishHeader.INCREMENT));
      Map<String, Map<String, String>> sources = before.sources();
      if (headers.has(PublishHeader.STREAM_SOURCE)) {
        String there = value(message);
        String source = headers.text(PublishHeader.STREAM_SOURCE);
        sources = new TreeMap<>(sources);
        change = new BigInteger(there).subtract(replace(sources, source, message, there));
        block = HeaderBlock.with(text(block), "Nats-Incr", change.toString());
      }
      BigInteger sum = before.value().add(change);
      if (!sources.isEmpty()) {
        block = HeaderBlock.with(text(block), SOURCES, json(sources));
      }
      value = sum.toString();
      byte[] payload = ("{\"val\":\"" + value + "\"}").getBytes(UTF_8);
      passed = Message.of(message.subject(), null, block, payload);
      remember(sequence, new Total(sum, sources));
      return null;
    } catch (JsonException | NumberFormatException broken) {
      return ErrorCode.MESSAGE_COUNTER_BROKEN.with();
    }
  }

  /** Notes the number of a source, and gives the one before. */
  private static BigInteger replace(
      Map<String, Map<String, String>> sources, String source, Message message, String there) {
    String[] fields = source.split(" ");
    String subject = fields.length >= 5 ? fields[4] : message.subject();
    Map<String, String> subjects = new TreeMap<>(sources.getOrDefault(fields[0], Map.of()));
    String former = subjects.put(subject, there);
    sources.put(fields[0], subjects);
    return former == null ? BigInteger.ZERO : new BigInteger(former);
  }

  private static String text(byte[] block) {
    return new String(block, ISO_8859_1);
  }

  private static String value(Message message) {
    String value = JsonObject.read(new String(message.payload(), UTF_8)).text("val");
    if (value.length() > 2 * MOST_DIGITS) {
      throw new NumberFormatException("no sum of increments is that long");
    }
    return value;
  }

  /** Whether it knows the total of a message without reading it. */
  boolean knows(long sequence) {
    return known.containsKey(sequence);
  }

  /** Notes the total of a stored message; returns an error, or null. */
  ApiError learn(Record stored) {
    Message message = stored.message();
    String sources = HeaderBlock.value(HeaderBlock.of(message), SOURCES);
    try {
      remember(
          stored.sequence(),
          new Total(
              new BigInteger(value(message)),
              sources == null ? Map.of() : read(JsonObject.read(sources))));
      return null;
    } catch (JsonException | NumberFormatException broken) {
      return ErrorCode.MESSAGE_COUNTER_BROKEN.with();
    }
  }

  private static Map<String, Map<String, String>> read(JsonObject json) {
    Map<String, Map<String, String>> sources = new TreeMap<>();
    json.members()
        .forEach(
            (stream, of) -> {
              Map<String, String> subjects = new TreeMap<>();
              if (of instanceof Map<?, ?> values) {
                values.forEach(
                    (subject, last) -> subjects.put((String) subject, String.valueOf(last)));
              }
              sources.put(stream, subjects);
            });
    return sources;
  }

  private static String json(Map<String, Map<String, String>> sources) {
    JsonOut out = new JsonOut().beginObject();
    sources.forEach(
        (stream, subjects) -> {
          out.name(stream).beginObject();
          subjects.forEach((subject, last) -> out.name(subject).value(last));
          out.endObject();
        });
    return new String(out.endObject().bytes(), UTF_8);
  }

  /** Those in flight have to be known, since they cannot be read. */
  private void remember(long sequence, Total total) {
    known.remove(sequence);
    known.put(sequence, total);
    Iterator<Long> oldest = known.keySet().iterator();
    while (known.size() > MOST_KNOWN && oldest.next() <= messages.lastSequence()) {
      oldest.remove();
    }
  }

  /** Bytes of heap that the known totals take, roughly. */
  public long memory() {
    return 400L * known.size();
  }

  /** Nothing that is in flight was stored. */
  void reset() {
    known.clear();
  }
}
