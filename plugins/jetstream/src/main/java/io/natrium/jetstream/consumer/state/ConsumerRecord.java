package io.natrium.jetstream.consumer.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A consumer as its record has it. The subject of the record is the consumer's name, its sequence
 * counts the records of the consumer.
 *
 * @param name name of the consumer
 * @param created when the consumer was created, in ns since 1970
 * @param isOrdered whether the order of keys that its metadata asks for is in force
 */
public record ConsumerRecord(
    String name,
    StoredConfig<ConsumerConfig> stored,
    long created,
    ConsumerState state,
    boolean isOrdered) {

  private static final int VERSION = 1;

  public ConsumerRecord(String name, ConsumerConfig config, long created, ConsumerState state) {
    this(name, new StoredConfig<>(config, null), created, state, false);
  }

  public ConsumerConfig config() {
    return stored.known();
  }

  /** Writes the payload. */
  public void write(Packed into) {
    if (stored.unsupported() == null) {
      write(json(config(), isOrdered), created, state, into);
    } else {
      write(stored.unsupported().json().getBytes(UTF_8), created, state, into);
    }
  }

  /** A configuration as the record has it. */
  public static byte[] json(ConsumerConfig config, boolean isOrdered) {
    JsonOut json = new JsonOut();
    ConsumerConfigJson.write(config, isOrdered, json);
    return json.bytes();
  }

  /** The configuration that a record has. */
  public static byte[] json(Record record) {
    Packed from = payload(record);
    from.get(); // the date of creation
    return from.getBlock();
  }

  /** Writes the payload of a running consumer. */
  public static void write(byte[] config, long created, ConsumerState state, Packed into) {
    into.put(VERSION);
    into.put(created);
    into.put(config);
    state.write(into);
  }

  /** Gives a record of a consumer its subject and payload. */
  public static Record fill(Record record, String consumer, Packed payload) {
    return fill(record, consumer, null, payload);
  }

  /** Likewise, with headers unless they are null. */
  public static Record fill(
      Record record, String consumer, @Nullable Packed headers, Packed payload) {
    byte[] name = consumer.getBytes(UTF_8);
    int headerLength = headers == null ? 0 : headers.position();
    int start = name.length + headerLength;
    byte[] all = Arrays.copyOf(name, start + payload.position());
    if (headers != null) {
      System.arraycopy(headers.bytes(), 0, all, name.length, headerLength);
    }
    System.arraycopy(payload.bytes(), 0, all, start, payload.position());
    record.message().wrap(all).subject(0, name.length).headers(name.length, headerLength);
    record.message().payload(start, payload.position());
    return record;
  }

  public static ConsumerRecord read(Record record) {
    Message message = record.message();
    Packed from = payload(record);
    long created = from.get();
    String json = from.getText();
    StoredConfig<ConsumerConfig> config = StoredConfig.ofConsumer(json);
    AckPolicy policy = config.known().ackPolicy();
    ConsumerState state = new ConsumerState(policy, from);
    state.recorded(record.time());
    return new ConsumerRecord(
        message.subject(), config, created, state, StoredConfig.isOrdered(config.known(), json));
  }

  private static Packed payload(Record record) {
    Message message = record.message();
    Packed from = new Packed(message.buffer(), message.payloadOffset(), message.payloadLength());
    from.get(); // the version; fields are only ever added at the end
    return from;
  }
}
