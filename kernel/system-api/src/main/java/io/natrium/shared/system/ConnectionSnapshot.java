package io.natrium.shared.system;

import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.TokenInfo;
import io.natrium.spi.session.CloseReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One connection as monitoring shows it. Holds neither the session nor secrets, since it outlives
 * the connection. Immutable.
 *
 * @param type {@code nats}, {@code websocket}, or the name of a plugin's protocol
 * @param roundTrip nanoseconds, 0 while unknown
 * @param account empty until the client has authenticated
 * @param accountLabel name of the account for people
 * @param token the user's token
 * @param proxy key of the trusted proxy that it came through, empty for none
 * @param end empty while the connection is open
 */
public record ConnectionSnapshot(
    long id,
    String type,
    String host,
    int port,
    Instant started,
    Instant lastActivity,
    long roundTrip,
    long pending,
    Counts counts,
    int subscriptions,
    ClientDescription client,
    Optional<Encrypted> tls,
    String user,
    String account,
    String accountLabel,
    TokenInfo token,
    String proxy,
    Optional<End> end) {

  /** Messages and bytes from and to the client, and pauses of its reads. */
  public record Counts(
      long messagesIn, long bytesIn, long messagesOut, long bytesOut, long stalls) {}

  /** The TLS of a connection; {@code first} if the handshake came before INFO. */
  public record Encrypted(String version, String cipherSuite, boolean first) {}

  /** When and why the connection closed, and its subscriptions until then. */
  public record End(Instant at, CloseReason reason, List<Subscribed> subscriptions, String plugin) {

    /** An end that no plugin is to blame for. */
    public End(Instant at, CloseReason reason, List<Subscribed> subscriptions) {
      this(at, reason, subscriptions, "");
    }

    /** The reason as monitoring shows it, with the plugin that has failed. Since SPI 1.4. */
    public String text() {
      return plugin.isEmpty() ? reason.text() : reason.text() + ": " + plugin;
    }
  }

  /** A subscription that has ended; the queue group is null for none. */
  public record Subscribed(String subject, @Nullable String queue, String sid, long delivered) {}

  /** How long it has been open. */
  public Duration uptime(Instant now) {
    return Duration.between(started, end.map(End::at).orElse(now));
  }

  /** How long it has been without activity. */
  public Duration idle(Instant now) {
    return Duration.between(lastActivity, end.map(End::at).orElse(now));
  }

  /** The identifier of an MQTT client, empty for other clients. */
  public String mqttClient() {
    return type.equals("mqtt") ? client.name() : "";
  }
}
