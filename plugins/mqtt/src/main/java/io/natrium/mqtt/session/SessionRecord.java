package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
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
  private final String subject;
  private volatile long sequence;

  /**
   * Makes it, once the streams are open.
   *
   * @param client hash of the client identifier
   */
  public SessionRecord(StreamApi api, String client) {
    this.api = api;
    this.subject = api.prefixOf(MqttStreams.SESSIONS) + client;
  }

  /**
   * Reads the session. A record that cannot be read counts as none.
   *
   * @param user who gets a session that nats-server has stored
   */
  public CompletionStage<Optional<StoredSession>> load(String user, MqttOptions.Sessions options) {
    return api.last(MqttStreams.SESSIONS, subject)
        .thenCompose(
            found -> {
              sequence = found.map(StreamApi.Stored::sequence).orElse(0L);
              return found.isEmpty()
                  ? CompletableFuture.completedStage(Optional.empty())
                  : read(found.get().message(), user, options);
            });
  }

  private CompletionStage<Optional<StoredSession>> read(
      Message message, String user, MqttOptions.Sessions options) {
    try {
      JsonObject fields = JsonObject.read(new String(message.payload(), UTF_8));
      return fields.has("origin")
          ? adopt(new ImportedSession(api, fields), user, options)
          : CompletableFuture.completedStage(Optional.of(StoredSession.read(fields)));
    } catch (PacketException | JsonException unreadable) {
      LOG.warn(
          "The MQTT session on \"{}\" cannot be resumed: {}", subject, unreadable.getMessage());
      return CompletableFuture.completedStage(Optional.empty());
    }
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

  /** Writes the session. Without a connection it expires in the stream. */
  public CompletionStage<Void> save(StoredSession session) {
    String ttl =
        session.server().isEmpty() && session.expires()
            ? "Nats-TTL: " + session.expiry() + "s\r\n"
            : "";
    String headers =
        "NATS/1.0\r\nNats-Expected-Last-Subject-Sequence: " + sequence + "\r\n" + ttl + "\r\n";
    return api.store(subject, headers.getBytes(US_ASCII), session.write())
        .thenAccept(stored -> sequence = stored);
  }

  /** Deletes the session with the messages that wait for it and those that it has not released. */
  public CompletionStage<?> delete(StoredSession session) {
    return erase()
        .thenCompose(
            erased ->
                CompletableFuture.allOf(
                    SessionConsumer.delete(api, session.key()).toCompletableFuture(),
                    api.request(
                            "STREAM.PURGE." + MqttStreams.INCOMING,
                            out -> out.name("filter").value(incoming(api, session) + '*'))
                        .toCompletableFuture()));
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
