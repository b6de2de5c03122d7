package io.natrium.kernel.link;

import io.natrium.kernel.interest.LeafOrigin;
import io.natrium.kernel.permission.Widening;
import io.natrium.kernel.session.Admission;
import io.natrium.kernel.session.AuthError;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.link.LeafTerms;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.transport.CloseCause;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leaf node connection: a session for its place in an account, and a link for its traffic. Both
 * share one outbound buffer. Owned by the loop of its channel.
 */
final class LeafSession implements LeafPort {

  private static final Logger LOG = LoggerFactory.getLogger(LeafSession.class);
  private static final String ACCOUNT_FULL = "maximum account active connections exceeded";

  private final SessionEnvironment environment;
  private final InterestLedger ledger;
  private final Session session;
  private final LinkSession link;
  private Registration feed = () -> {};

  LeafSession(
      SessionEnvironment environment, InterestLedger ledger, Session session, LinkSession link) {
    this.environment = environment;
    this.ledger = ledger;
    this.session = session;
    this.link = link;
    session.input().onGivenUp(this::giveUp);
  }

  private void giveUp() {
    if (!session.isClosing()) {
      LOG.warn(
          "{} - an unfinished message is given up: there is no memory for all that peers have"
              + " begun to send",
          session.label());
      session.close(CloseReason.STALE_CONNECTION);
    }
  }

  @Override
  public LinkPort link() {
    return link;
  }

  @Override
  public CompletionStage<Optional<Grant>> authenticate(AuthRequest request, String openAccount) {
    CompletableFuture<Optional<Grant>> outcome = new CompletableFuture<>();
    session.binding().openAccount(openAccount);
    environment
        .auth()
        .decide(
            request,
            session.channel().loop(),
            decision -> outcome.complete(admit(decision, request.client(), request)));
    return outcome;
  }

  @Override
  public Optional<Grant> admit(AuthDecision decision, ClientDescription peer) {
    return admit(decision, peer, null);
  }

  private Optional<Grant> admit(
      AuthDecision decision, ClientDescription peer, AuthRequest request) {
    if (session.isClosing()) {
      return Optional.empty();
    }
    session.authorization().client(peer);
    Admission admission =
        decision instanceof AuthDecision.Admit admit
            ? session.binding().admit(admit.grant(), request, true)
            : Admission.NO_ACCOUNT;
    if (admission == Admission.ADMITTED) {
      Grant grant = session.authorization().grant();
      session.binding().onAuthorizationChanged(() -> review(grant));
      session.announceConnected();
      return Optional.of(grant);
    }
    if (admission == Admission.ACCOUNT_FULL) {
      LOG.error("{} - {}", session.label(), ACCOUNT_FULL);
      session.sendLastError(ACCOUNT_FULL);
      session.close(CloseReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED);
    } else {
      if (decision instanceof AuthDecision.Admit admit) {
        environment
            .accounts()
            .wanted(admit.grant().account()); // a resolver fetches it for the next attempt
      }
      AuthDecision.Deny verdict =
          decision instanceof AuthDecision.Deny deny ? deny : new AuthDecision.Deny("no account");
      session
          .binding()
          .reject(
              new AuthError(peer, request == null ? "" : request.credentials().shownAs(), verdict));
    }
    link.endBatch();
    return Optional.empty();
  }

  /**
   * The other server learns its permissions in the handshake, so new ones need a new connection.
   * Wider ones wait for the next, since messages would be lost in between.
   */
  private void review(Grant first) {
    Grant now = session.authorization().grant();
    if (!Widening.keepsAll(first.permissions(), now.permissions())) {
      LOG.info(
          "{} - The permissions have changed: the leaf node has to connect again", session.label());
      session.close(CloseReason.CLIENT_CLOSED);
    } else if (link.leaf() != null && !session.isClosing()) {
      if (!first.permissions().equals(now.permissions())) {
        LOG.info("{} - Wider permissions apply once the leaf node connects again", session.label());
      }
      link.leaf().reviewImports();
    }
  }

  @Override
  public LinkAccount establish(LeafTerms terms, InterestListener listener) {
    if (!terms.solicited() && !link.hasRoomAsLeafNode()) {
      session.sendLastError("maximum connections exceeded");
      session.close(CloseReason.MAX_CONNECTIONS_EXCEEDED);
    }
    LeafAccount account = new LeafAccount(session, link, terms);
    LeafOrigin origin = LeafOrigin.of(terms.cluster(), terms.identity());
    feed =
        ledger.observe(
            session.account(),
            new InterestFeed(terms.role(), name -> true, listener, origin, terms.isolated()));
    return account;
  }

  @Override
  public int maxPayload() {
    return session.maxPayload();
  }

  @Override
  public int maxConnectLine() {
    return link.limits().maxConnectLine();
  }

  @Override
  public void measured(long roundTrip) {
    session.keepalive().measured(roundTrip);
  }

  @Override
  public CloseReason ended(CloseReason reason) {
    feed.close();
    if (link.leaf() != null) {
      link.leaf().end();
    }
    session.close(reason, false);
    session.ended(CloseCause.PEER);
    return session.closeReason();
  }
}
