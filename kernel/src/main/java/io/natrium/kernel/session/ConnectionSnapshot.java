package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.TokenInfo;
import io.natrium.spi.session.CloseReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One connection as monitoring shows it. Holds neither the session nor secrets, since it outlives
 * the connection. Immutable.
 *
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

  /** Closed connections are remembered in numbers, so that none may bring too much. */
  private static final int MOST_SUBSCRIPTIONS = 1024;

  /** Messages and bytes from and to the client, and pauses of its reads. */
  public record Counts(
      long messagesIn, long bytesIn, long messagesOut, long bytesOut, long stalls) {

    static Counts of(Session session) {
      return new Counts(
          session.messagesIn(),
          session.bytesIn(),
          session.outbound().messages(),
          session.outbound().bytes(),
          session.stalls());
    }
  }

  /** The TLS of a connection; {@code first} if the handshake came before INFO. */
  public record Encrypted(String version, String cipherSuite, boolean first) {}

  /** When and why the connection closed, and its subscriptions until then. */
  public record End(Instant at, CloseReason reason, List<Subscribed> subscriptions) {}

  /** A subscription that has ended; the queue group is null for none. */
  public record Subscribed(String subject, String queue, String sid, long delivered) {

    private static Subscribed of(SubscriptionEntry entry) {
      String sid = entry.sid() == null ? "" : new String(entry.sid(), UTF_8);
      return new Subscribed(entry.subject(), entry.queue(), sid, entry.delivered());
    }
  }

  /** Thread: any. */
  public static ConnectionSnapshot of(Session session) {
    return of(session, Optional.empty());
  }

  /** Describes a connection that closes. Thread: its loop, before the subscriptions are removed. */
  static ConnectionSnapshot last(Session session, CloseReason reason) {
    List<Subscribed> subscriptions =
        session.subscriptionCount() == 0
            ? List.of()
            : session.subscriptions().stream()
                .limit(MOST_SUBSCRIPTIONS)
                .map(Subscribed::of)
                .toList();
    return of(session, Optional.of(new End(Instant.now(), reason, subscriptions)));
  }

  private static ConnectionSnapshot of(Session session, Optional<End> end) {
    Account account = session.account();

    return new ConnectionSnapshot(
        session.id(),
        typeOf(session),
        session.channel().peer().host(),
        session.channel().peer().port(),
        session.started(),
        session.lastActivity(),
        session.roundTrip(),
        session.outbound().pendingLately(),
        Counts.of(session),
        session.subscriptionCount(),
        session.authorization().client(),
        session
            .authorization()
            .tls()
            .map(
                tls ->
                    new Encrypted(
                        tls.version(), tls.cipherSuite(), session.authorization().tlsFirst())),
        session.authorization().user(),
        account == null ? "" : account.name(),
        account == null ? "" : account.spec().label(),
        session.authorization().grant().token(),
        session.authorization().grant().proxy(),
        end);
  }

  public Duration uptime(Instant now) {
    return Duration.between(started, end.map(End::at).orElse(now));
  }

  public Duration idle(Instant now) {
    return Duration.between(lastActivity, end.map(End::at).orElse(now));
  }

  /** The identifier of an MQTT client, empty for other clients. */
  public String mqttClient() {
    return type.equals("mqtt") ? client.name() : "";
  }

  public static String typeOf(Session session) {
    if (!session.protocol().isEmpty()) {
      return session.protocol();
    }
    return session.channel().peer().scheme().startsWith("ws") ? "websocket" : "nats";
  }
}
