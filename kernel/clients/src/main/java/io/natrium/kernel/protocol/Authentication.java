package io.natrium.kernel.protocol;

import io.natrium.kernel.auth.AuthCoordinator;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.TlsDemand;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.PeerInfo;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The authentication of one client: from INFO over CONNECT to the verdict. Owned by its loop. */
final class Authentication {

  private static final Logger LOG = LoggerFactory.getLogger(Authentication.class);

  /** Time of a verdict beyond the time of the CONNECT before. */
  private static final Duration SLACK = Duration.ofMillis(500);

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int NONCE_BYTES = 11;

  private final Session session;
  private final AuthCoordinator coordinator;
  private boolean required;
  private boolean awaited;
  private boolean byCertificate;
  private boolean anonymous;
  private String nonce = "";
  private boolean deciding;
  private Registration timer = () -> {};
  private Duration patience;

  Authentication(Session session, AuthCoordinator coordinator) {
    this.session = session;
    this.coordinator = coordinator;
  }

  /** Finds out whether credentials are needed. */
  void begin(Optional<TlsOptions> tls) {
    byCertificate = tls.isPresent() && tls.get().verifyAndMap();
    PeerInfo peer = session.channel().peer();
    required = coordinator.required(peer) || TlsDemand.isOn(peer);
    awaited = required;
    anonymous = required && coordinator.admitsAnonymous(peer);
    if (coordinator.challenges()) {
      byte[] bytes = new byte[NONCE_BYTES];
      RANDOM.nextBytes(bytes);
      String fresh = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
      nonce = peer.attributes().getOrDefault(PeerInfo.NONCE, fresh);
    }
    patience = coordinator.timeout(peer).orElse(session.limits().authTimeout());
  }

  /** Starts the timeout of the CONNECT, after the TLS handshake if there is one. */
  void startClock() {
    if (required) {
      timer = session.schedule(patience, this::expire);
    }
  }

  private void expire() {
    if ((awaited || deciding) && !session.isClosing()) {
      LOG.debug("{} - Authentication Timeout", session.label()); // as from every port scan
      if (deciding) {
        coordinator.reportTimeout(session.label());
      }
      session.sendLastError("Authentication Timeout");
      session.endBatch(0, 0, false);
      session.close(CloseReason.AUTHENTICATION_TIMEOUT);
    }
  }

  /** Admits a client that needs no credentials, before its CONNECT. */
  void admitOpen() {
    session.binding().admit(new Grant(Grant.GLOBAL_ACCOUNT, ""), null, true);
  }

  /** True if INFO says {@code auth_required}. */
  boolean isAnnounced() {
    // As in the reference, which leaves it out only on its own listener.
    return required && !(anonymous && session.channel().peer().endpoint().isEmpty());
  }

  /** True if the client may go on without a CONNECT once it is admitted without credentials. */
  boolean takesAnonymous() {
    return anonymous && awaited;
  }

  /** True if nothing but a CONNECT is allowed now. */
  boolean isAwaited() {
    return awaited;
  }

  /** The nonce of INFO, empty if no authenticator needs one. */
  String nonce() {
    return nonce;
  }

  /** Authenticates the client; calls back on its loop, with null if the client is admitted. */
  void decide(
      Credentials credentials,
      ClientDescription client,
      boolean first,
      Consumer<AuthDecision.Deny> then) {
    deciding = true;
    timer.close();
    AuthRequest request =
        new AuthRequest(
            ClientProtocol.NAME,
            session.channel().peer(),
            session.channel().tls(),
            assume(credentials),
            nonce(),
            byCertificate,
            client,
            patience);
    Consumer<AuthDecision> verdict = decision -> decided(decision, request, first, then);
    TlsDemand.refusal(request, session.label())
        .ifPresentOrElse(
            verdict, () -> coordinator.decide(request, session.channel().loop(), verdict));
    if (deciding) {
      // As in the reference a verdict may take as long as the CONNECT before.
      timer = session.schedule(patience.plus(SLACK), this::expire);
    }
  }

  /** Adds the credentials that the transport knows. */
  private Credentials assume(Credentials shown) {
    Map<String, String> known = session.channel().peer().attributes();
    if (known.isEmpty()) {
      return shown;
    }
    return new Credentials(
        either(shown.user(), known.get(PeerInfo.USER)),
        either(shown.password(), known.get(PeerInfo.PASSWORD)),
        either(shown.token(), known.get(PeerInfo.TOKEN)),
        either(shown.jwt(), known.get(PeerInfo.JWT)),
        shown.nkey(),
        shown.signature(),
        shown.proxySignature());
  }

  private static String either(String shown, String assumed) {
    return shown.isEmpty() && assumed != null ? assumed : shown;
  }

  private void decided(
      AuthDecision decision, AuthRequest request, boolean first, Consumer<AuthDecision.Deny> then) {
    deciding = false;
    timer.close();
    if (session.isClosing()) {
      return; // it left before the verdict came, and is not to be counted anywhere any more
    }
    AuthDecision.Deny refusal =
        decision instanceof AuthDecision.Admit admit
            ? admit(admit.grant(), request, first)
            : (AuthDecision.Deny) decision;
    awaited = awaited && refusal != null;
    if (awaited) {
      session.authorization().request(request);
    }
    then.accept(refusal);
  }

  private AuthDecision.Deny admit(Grant grant, AuthRequest request, boolean first) {
    return switch (session.binding().admit(grant, request, first)) {
      case ADMITTED -> null;
      case NO_ACCOUNT -> new AuthDecision.Deny("there is no account \"" + grant.account() + '"');
      case ACCOUNT_FULL -> {
        LOG.error("{} - maximum account active connections exceeded", session.label());
        session.sendLastError("maximum account active connections exceeded");
        session.close(CloseReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED);
        yield null;
      }
    };
  }

  void end() {
    timer.close();
  }
}
