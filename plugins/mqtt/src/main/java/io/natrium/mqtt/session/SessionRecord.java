package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.time.MessageAges;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Headers;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The message in which a stream keeps the session of one client identifier (MQTT-04). Each write
 * expects the sequence that was read or written last, so a server that has lost the session to
 * another cannot change it. Thread: any; one call at a time.
 */
public final class SessionRecord {
  private static final Logger LOG = LoggerFactory.getLogger(SessionRecord.class);

  private final StreamApi api;
  private final String client;
  private volatile long sequence;

  /** When a record with a delayed will was stored, in ms since 1970. */
  private volatile long leftAt;

  /** What has become of the claim of a server. */
  public enum Standing {
    HELD,
    /** Another connection or server has taken the session, and its will. */
    LOST,
    /** The record or its stream was deleted, and no other server has the will. */
    REMOVED
  }

  /**
   * Makes it, once the streams are open.
   *
   * @param client hash of the client identifier
   */
  public SessionRecord(StreamApi api, String client) {
    this.api = api;
    this.client = client;
  }

  private String subject() {
    return api.prefixOf(MqttStreams.SESSIONS) + client;
  }

  /** The hash of the client identifier. */
  public String client() {
    return client;
  }

  /** The sequence that was read or written last, 0 for none. */
  public long sequence() {
    return sequence;
  }

  /** For how many ms the delayed will that was loaded has waited. */
  public long willAge() {
    return MessageAges.SYSTEM.ageOf(leftAt);
  }

  /**
   * Reads the session. A record that cannot be read counts as none.
   *
   * @param user who gets a session that nats-server has stored
   */
  public CompletionStage<Optional<StoredSession>> load(String user, MqttOptions.Sessions options) {
    return load(imported -> adopt(imported, user, options));
  }

  /** Reads the session, and leaves one of nats-server as it is. */
  public CompletionStage<Optional<StoredSession>> peek() {
    return load(imported -> CompletableFuture.completedStage(Optional.of(imported.session(""))));
  }

  private interface Import {
    CompletionStage<Optional<StoredSession>> of(ImportedSession imported) throws PacketException;
  }

  private CompletionStage<Optional<StoredSession>> load(Import imported) {
    return api.last(MqttStreams.SESSIONS, subject())
        .thenCompose(
            found -> {
              sequence = found.map(Stored::sequence).orElse(0L);
              return found.isEmpty()
                  ? CompletableFuture.completedStage(Optional.empty())
                  : read(found.get(), imported);
            });
  }

  private CompletionStage<Optional<StoredSession>> read(Stored stored, Import imported) {
    try {
      JsonObject fields = fields(stored);
      if (fields.has("origin")) {
        return imported.of(new ImportedSession(api, fields));
      }
      StoredSession read = StoredSession.read(fields);
      StoredSession session = read.with(read.presence().vouchedBy(stored.message()));
      if (!fields.has("as_of")) {
        session = session.asOf(Instant.parse(stored.time()));
      }
      if (session.presence().phase() == Presence.Phase.WILL_DELAYED) {
        leftAt = Instant.parse(stored.time()).toEpochMilli();
      }
      return CompletableFuture.completedStage(Optional.of(session));
    } catch (PacketException | JsonException unreadable) {
      LOG.warn(
          "The MQTT session on \"{}\" cannot be resumed: {}", subject(), unreadable.getMessage());
      return CompletableFuture.completedStage(Optional.empty());
    }
  }

  private static JsonObject fields(Stored stored) {
    return JsonObject.read(new String(stored.message().payload(), UTF_8));
  }

  /**
   * Asks the leader whether a claim still holds. That also finds a write whose PubAck was lost. It
   * may run beside another call.
   */
  public CompletionStage<Standing> standing(String server, long claim) {
    CompletionStage<Standing> found =
        api.last(MqttStreams.SESSIONS, subject())
            .thenCompose(
                last ->
                    last.isPresent()
                        ? CompletableFuture.completedStage(standing(last.get(), claim))
                        : new ServerProbe(api, server)
                            .sequence()
                            .thenApply(
                                probed -> probed > sequence ? Standing.LOST : Standing.REMOVED));
    return StreamApi.unless(ApiError.STREAM_NOT_FOUND, found)
        .thenApply(it -> it.orElse(Standing.REMOVED));
  }

  private Standing standing(Stored last, long claim) {
    try {
      if (fields(last).number("claim") != claim) {
        return Standing.LOST;
      }
    } catch (JsonException damaged) {
      LOG.warn("The MQTT session on \"{}\" is damaged: {}", subject(), damaged.getMessage());
      return Standing.REMOVED;
    }
    sequence = Math.max(sequence, last.sequence());
    return Standing.HELD;
  }

  /** The new consumer comes before the former ones go, so that the stream keeps the messages. */
  private CompletionStage<Optional<StoredSession>> adopt(
      ImportedSession imported, String user, MqttOptions.Sessions options) throws PacketException {
    StoredSession session = imported.session(user);
    SessionConsumer consumer = new SessionConsumer(api, session.key(), options);
    return imported
        .start()
        .thenCompose(start -> consumer.begin(session, start == ImportedSession.NOTHING ? 0 : start))
        .thenCompose(created -> imported.deleteConsumers())
        .thenCompose(deleted -> save(session))
        .thenApply(saved -> Optional.of(session));
  }

  /** Writes the session. Without a connection and a will it expires in the stream. */
  public CompletionStage<Void> save(StoredSession session) {
    Headers headers =
        Headers.NONE.plus("Nats-Expected-Last-Subject-Sequence", Long.toString(sequence));
    if (session.presence().phase() == Presence.Phase.ABSENT && session.expires()) {
      headers = headers.plus("Nats-TTL", session.expiry() + "s");
    }
    if (session.will().isPresent()) {
      headers = session.will().get().vouchedIn(headers);
    }
    return api.store(MqttStreams.SESSIONS, subject(), headers.bytes(), session.write())
        .thenAccept(stored -> sequence = stored);
  }

  /** Stores a session that nobody holds any more, or deletes it if it is not to be kept. */
  public CompletionStage<?> release(StoredSession session) {
    return session.expiry() == 0 ? delete(session) : save(session);
  }

  /** Deletes the session with the messages that wait for it and those that it has not released. */
  public CompletionStage<?> delete(StoredSession session) {
    return erase().thenCompose(erased -> deleteMessages(session));
  }

  /** Deletes the messages of a session whose record is gone. */
  public CompletionStage<?> deleteMessages(StoredSession session) {
    return StreamApi.unless(
        ApiError.STREAM_NOT_FOUND,
        SessionConsumer.delete(api, session.key())
            .thenCombine(
                api.request(
                    "STREAM.PURGE." + MqttStreams.INCOMING,
                    out -> out.name("filter").value(incoming(api, session) + '*')),
                (deleted, purged) -> true));
  }

  /** Whether messages wait in the consumer of a session, or for its PUBREL. */
  public CompletionStage<Boolean> hasMessages(StoredSession session) {
    return SessionConsumer.hasMessages(api, session.key())
        .thenCombine(
            api.last(MqttStreams.INCOMING, incoming(api, session) + '*'),
            (outgoing, unreleased) -> outgoing || unreleased.isPresent());
  }

  /** Deletes the record alone, which is all that a clean session with a will has. */
  public CompletionStage<Void> erase() {
    return api.delete(MqttStreams.SESSIONS, sequence).thenRun(() -> sequence = 0);
  }

  /** What stands before the packet identifier in the subjects of unreleased messages. */
  public static String incoming(StreamApi api, StoredSession session) {
    return api.prefixOf(MqttStreams.INCOMING) + session.key() + '.';
  }
}
