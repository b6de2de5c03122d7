package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.shared.system.ConnectionSnapshot;
import io.natrium.shared.system.ConnectionSnapshot.Counts;
import io.natrium.shared.system.ConnectionSnapshot.Encrypted;
import io.natrium.shared.system.ConnectionSnapshot.End;
import io.natrium.shared.system.ConnectionSnapshot.Subscribed;
import io.natrium.spi.session.CloseReason;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Describes sessions for monitoring. Stateless. */
public final class Snapshots {

  /** Closed connections are remembered in numbers, so that none may bring too much. */
  private static final int MOST_SUBSCRIPTIONS = 1024;

  private Snapshots() {}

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
                .map(Snapshots::ended)
                .toList();
    String plugin = reason == CloseReason.PLUGIN_FAILURE ? session.culprit() : "";
    return of(session, Optional.of(new End(Instant.now(), reason, subscriptions, plugin)));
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
        counts(session),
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

  public static Counts counts(Session session) {
    return new Counts(
        session.messagesIn(),
        session.bytesIn(),
        session.outbound().messages(),
        session.outbound().bytes(),
        session.pauses().stalls());
  }

  private static Subscribed ended(SubscriptionEntry entry) {
    String sid = entry.sid() == null ? "" : new String(entry.sid(), UTF_8);
    return new Subscribed(entry.subject(), entry.queue(), sid, entry.delivered());
  }

  static String typeOf(Session session) {
    if (!session.protocol().isEmpty()) {
      return session.protocol();
    }
    return session.channel().peer().scheme().startsWith("ws") ? "websocket" : "nats";
  }
}
