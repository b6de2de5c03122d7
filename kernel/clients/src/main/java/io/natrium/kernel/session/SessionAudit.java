package io.natrium.kernel.session;

import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.Audit;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.audit.AuditEvent.Kind;
import io.natrium.spi.audit.AuditEvent.Outcome;
import io.natrium.spi.transport.PeerInfo;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Reports the logins and refusals of a session to the audit observers. Thread: any. */
@NullMarked
public record SessionAudit(Session session) {

  private static final int MAX_TEXT = 256;

  /** The session's client under a user name. */
  Actor actor(String account, String user, String name) {
    PeerInfo peer = session.channel().peer();
    return new Actor(
        account,
        shortened(user),
        peer.attributes().getOrDefault(PeerInfo.FORWARDED_FOR, peer.host()),
        session.isLeafNode() ? "leafnode" : Snapshots.typeOf(session),
        shortened(name));
  }

  void admitted() {
    if (audit().isObserved()) {
      report(Kind.LOGIN, "login", Outcome.OK, session.actor(), Map.of());
    }
  }

  void refusedLogin(AuthError error) {
    if (audit().isObserved()) {
      // The reason is the authenticator's text, which may quote the credentials.
      String cause = error.verdict().cause().name().toLowerCase(Locale.ROOT);
      Actor actor =
          session.account() == null
              ? actor("", error.user(), error.client().name())
              : session.actor();
      report(Kind.REFUSAL, "login", Outcome.REFUSED, actor, Map.of("error", cause));
    }
  }

  public void refusedPublish(String subject) {
    refused("publish", subject);
  }

  public void refusedSubscription(String subject) {
    refused("subscribe", subject);
  }

  private void refused(String action, String subject) {
    if (audit().isObserved()) {
      Map<String, String> details = Map.of("subject", shortened(subject));
      report(Kind.REFUSAL, action, Outcome.REFUSED, session.actor(), details);
    }
  }

  private void report(
      Kind kind, String action, Outcome outcome, Actor actor, Map<String, String> details) {
    audit().report(new AuditEvent(kind, action, outcome, actor, actor.account(), details));
  }

  private Audit audit() {
    return session.environment().accounts().hooks().audit();
  }

  private static String shortened(String text) {
    return text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) : text;
  }
}
