package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.messages.Ranges;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;

/**
 * What a record of a stream says beside its messages.
 *
 * @param account account that it belongs to
 * @param created ns since 1970
 * @param stored its configuration
 * @param messages how many messages it had
 * @param last sequence of the last message that was stored
 * @param lastTime time of that message
 * @param lost messages that damage had taken
 * @param lastId id of that message, empty for none
 * @param ids ids of messages, as {@link StoredIds} writes them
 * @param schedules when messages are due again, as {@link Schedules} writes it
 * @param sources how far its sources are copied, as {@link SourcePositions} writes it
 * @param erased see {@link StreamMessages#erased()}
 * @param archive see {@link Catalog#checkpoint}
 * @param stepsBack see {@link io.natrium.jetstream.messages.Timeline#stepsBack}
 */
public record StreamState(
    String account,
    long created,
    StoredConfig<StreamConfig> stored,
    long messages,
    long last,
    long lastTime,
    long lost,
    byte[] lastId,
    byte[] ids,
    byte[] schedules,
    byte[] sources,
    Ranges erased,
    byte[] archive,
    byte[] stepsBack) {

  private static final byte[] NONE = {};

  /** The state of a stream that is created. */
  public static StreamState of(String account, long created, StreamConfig config) {
    return of(account, created, config, NONE);
  }

  /** The state of a stream that knows more of other streams than before. */
  static StreamState of(String account, long created, StreamConfig config, byte[] sources) {
    return of(account, created, config, sources, new Ranges());
  }

  private static StreamState of(
      String account, long created, StreamConfig config, byte[] sources, Ranges erased) {
    long last = Math.max(0, config.firstSeq() - 1);
    return new StreamState(
        account,
        created,
        new StoredConfig<>(config, null),
        0,
        last,
        0,
        0,
        NONE,
        NONE,
        NONE,
        sources,
        erased,
        NONE,
        NONE);
  }

  /** What each piece of a snapshot begins with: the configuration, and what was erased. */
  public static StreamState ofSnapshot(Stream stream) {
    return of(
        stream.account(), stream.created(), stream.config(), NONE, stream.messages().erased());
  }

  /** The same stream without messages and their IDs, up to a sequence. */
  public StreamState emptyAt(long newLast) {
    return new StreamState(
        account, created, stored, 0, newLast, lastTime, 0, NONE, NONE, NONE, sources, erased, NONE,
        NONE);
  }

  public StreamConfig config() {
    return stored.known();
  }

  /** Makes a record of the state. */
  public Record write(Record into, long stream, long ticket, long time) {
    return write(json(stored), into, stream, ticket, time);
  }

  /** A configuration as a record has it. */
  static byte[] json(StoredConfig<StreamConfig> stored) {
    if (stored.unsupported() != null) {
      return stored.unsupported().json().getBytes(UTF_8);
    }
    JsonOut json = new JsonOut();
    StreamConfigJson.write(stored.known(), json);
    return json.bytes();
  }

  /** Makes a record likewise, for a caller that has kept the {@link #json}. */
  Record write(byte[] json, Record into, long stream, long ticket, long time) {
    Packed packed = new Packed();
    packed.put(account.getBytes(UTF_8));
    packed.put(created);
    packed.put(json);
    packed.put(messages);
    packed.put(last);
    packed.put(lastTime);
    packed.put(lost);
    packed.put(lastId);
    packed.put(ids);
    packed.put(schedules);
    packed.put(sources);
    packed.put(erased.write().toArray());
    if (archive.length > 0 || stepsBack.length > 0) {
      packed.put(archive);
    }
    if (stepsBack.length > 0) {
      packed.put(stepsBack);
    }
    into.set(RecordType.STREAM, stream, ticket, time);
    into.message().wrap(packed.bytes()).subject(0, 0).headers(0, 0).payload(0, packed.position());
    return into;
  }

  /** Reads the state from a record. */
  public static StreamState read(Record record) {
    Message message = record.message();
    Packed packed = new Packed(message.buffer(), message.payloadOffset(), message.payloadLength());
    return new StreamState(
        new String(packed.getBlock(), UTF_8),
        packed.get(),
        StoredConfig.ofStream(packed.getText()),
        packed.get(),
        packed.get(),
        packed.get(),
        packed.get(),
        packed.getBlock(),
        packed.getBlock(),
        packed.getBlock(),
        packed.getBlock(),
        Ranges.read(packed.getBlock()),
        packed.getBlock(),
        packed.getBlock());
  }
}
