package io.natrium.kernel.session;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.memory.Charge;
import io.natrium.kernel.permission.PermitBudget;
import io.natrium.kernel.permission.PublishGuard;
import io.natrium.kernel.route.LoopContext;
import io.natrium.shared.system.ConnectionSnapshot.Counts;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.session.CloseReason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The account of a client: joining, leaving, expiry and reauthentication. Owned by its loop. */
public final class AccountBinding {

  private static final Logger LOG = LoggerFactory.getLogger(AccountBinding.class);

  private final Session session;
  private final SessionEnvironment environment;
  private final LoopContext context;
  private final SessionSubscriptions subscriptions;
  private final PendingLogin pendingLogin;
  private final Charge heap;
  private volatile Account account;
  private MatchCache cache;
  private Counts joined;
  private String openAccount = Grant.GLOBAL_ACCOUNT;
  private Registration expiry = () -> {};
  private Runnable authorizationChanged = () -> {};
  private Consumer<CloseReason> loginEnded = reason -> {};

  AccountBinding(Session session, LoopContext context, SessionSubscriptions subscriptions) {
    this.session = session;
    this.environment = session.environment();
    this.context = context;
    this.subscriptions = subscriptions;
    this.heap = new Charge(environment.connections().logins());
    this.pendingLogin = new PendingLogin(environment.pendingLogins());
  }

  /**
   * Admits the client to the account of its grant. Subscriptions made before the first CONNECT stay
   * if the account does. The request is null for a client without credentials.
   */
  public Admission admit(Grant given, AuthRequest request, boolean first) {
    Grant grant = placed(given);
    Account granted = environment.accounts().byName(grant.account()).orElse(null);
    if (granted == null) {
      return Admission.NO_ACCOUNT;
    }
    boolean stays = granted == account && first;
    boolean leafNode = session.isLeafNode();
    int others = granted.connections(leafNode).get() - (granted == account ? 1 : 0);
    if (!stays && others >= granted.room(leafNode)) {
      return Admission.ACCOUNT_FULL;
    }
    session.authorization().request(request);
    apply(grant, granted);
    if (!stays) {
      leave();
      account = granted;
      granted.connections(leafNode).incrementAndGet();
      environment.connections().joined(session, granted);
      joined = Snapshots.counts(session);
      environment.events().moved(granted);
      cache = context.cache(granted);
    }
    pendingLogin.admitted();
    session.audit().admitted();
    return Admission.ADMITTED;
  }

  /** Sets the account to join where the server asks for no credentials. */
  public void openAccount(String name) {
    openAccount = name;
  }

  private Grant placed(Grant grant) {
    boolean moves =
        !openAccount.equals(Grant.GLOBAL_ACCOUNT)
            && grant.account().equals(Grant.GLOBAL_ACCOUNT)
            && !environment.auth().required(session.channel().peer());
    return moves
        ? new Grant(openAccount, grant.user(), grant.permissions()).through(grant.proxy())
        : grant;
  }

  private void apply(Grant grant, Account granted) {
    PermitBudget permits = environment.connections().permits();
    Authorization login = session.authorization();
    login.grant(
        grant, granted.limits(), rights -> PublishGuard.of(rights, permits, session::isClosing));
    heap.set(login.weight(session.channel().tls()));
    expiry.close();
    Optional<Instant> end = grant.expires();
    expiry =
        end.isEmpty()
            ? () -> {}
            : session.schedule(Duration.between(Instant.now(), end.get()), this::expire);
  }

  private void expire() {
    if (!session.isClosing()) {
      session.sendLastError("User Authentication Expired");
      session.endBatch(0, 0, false);
      endLogin(CloseReason.AUTHENTICATION_EXPIRED);
    }
  }

  /** Sets the callback for changes of permissions or of the log's level. */
  public void onAuthorizationChanged(Runnable listener) {
    authorizationChanged = listener;
  }

  /** Applies the verdict of another authentication to the connected client. Thread: any. */
  public CompletableFuture<Void> reauthenticate(AuthDecision decision) {
    return session.onLoop(
        () -> {
          if (!session.isClosing() && account != null) {
            context.fanOut().endRun();
            apply(decision);
            authorizationChanged.run();
            context.fanOut().endBatch();
          }
          return null;
        });
  }

  private void apply(AuthDecision decision) {
    if (decision instanceof AuthDecision.Deny verdict) {
      reject(verdict);
      return;
    }
    Grant grant = placed(((AuthDecision.Admit) decision).grant());
    String proxy = session.authorization().grant().proxy();
    if (!proxy.isEmpty() && !proxy.equals(grant.proxy())) {
      reject(new AuthDecision.Deny("its proxy", Refusal.PROXY_NOT_TRUSTED));
    } else if (environment.accounts().byName(grant.account()).orElse(null) != account) {
      endLogin(CloseReason.CLIENT_CLOSED);
    } else {
      int payload = session.maxPayload();
      apply(grant, account);
      if (session.maxPayload() != payload) {
        session.tellInfo();
      }
      reviewSubscriptions();
    }
  }

  /** Ends the subscriptions that the grant does not allow. */
  void reviewSubscriptions() {
    subscriptions.review(account, session::sendError);
    if (session.subscriptionsLeft() < 0) {
      session.sendLastError("maximum subscriptions exceeded");
      endLogin(CloseReason.MAX_SUBSCRIPTIONS_EXCEEDED);
    }
  }

  private void reject(AuthDecision.Deny verdict) {
    String told =
        switch (verdict.cause()) {
          case REVOKED -> "User Authentication Revoked";
          case ACCOUNT_EXPIRED -> "Account Authentication Expired";
          default -> "";
        };
    if (!told.isEmpty()) {
      LOG.info("{} - {}", session.label(), told);
      session.sendLastError(told);
      endLogin(CloseReason.of(verdict.cause()));
      return;
    }
    Authorization former = session.authorization();
    reject(new AuthError(former.client(), former.user(), verdict));
  }

  /** Closes the connection of a client that failed to authenticate. */
  public void reject(AuthError error) {
    report(error);
    if (error.isChecked()) { // clients stop reconnecting after this error, and after unknown ones
      session.sendLastError("Authorization Violation");
    }
    endLogin(error.reason());
  }

  /** Logs a failed authentication, and publishes its event if the credentials were checked. */
  void report(AuthError failure) {
    AuthError error = failure;
    if (!error.user().isEmpty() && !session.authorization().hasUser() && hasSharedToken()) {
      session.authorization().maskUser();
      error = error.masked();
    }
    session.audit().refusedLogin(error);
    if (error.isChecked()) {
      LOG.error("{} - {}", session.label(), error.text());
      environment.events().refused(session, error);
    } else {
      LOG.warn("{} - {}", session.label(), error.text());
    }
  }

  /** Sets the callback by which a plugin's protocol tells its client why the login ends. */
  void onLoginEnded(Consumer<CloseReason> listener) {
    loginEnded = listener;
  }

  private void endLogin(CloseReason reason) {
    try {
      loginEnded.accept(reason);
    } finally {
      session.close(reason);
    }
  }

  /** Has the client's protocol follow changes of the log's level. Thread: any. */
  CompletableFuture<Void> lookAgain() {
    return session.onLoop(
        () -> {
          if (!session.isClosing()) {
            context.fanOut().endBatch();
            authorizationChanged.run();
          }
          return null;
        });
  }

  /** True if the client has to log in with a shared token, which it may send as its name. */
  public boolean hasSharedToken() {
    return environment.auth().hasSharedToken(session.channel().peer());
  }

  /** Whether the client has authenticated yet. */
  public PendingLogin pendingLogin() {
    return pendingLogin;
  }

  /** True if the client belongs to the system account. */
  public boolean isInSystem() {
    return account == environment.accounts().system();
  }

  /** Null until the client has authenticated. Thread: any. */
  Account account() {
    return account;
  }

  MatchCache cache() {
    return cache;
  }

  void stopClock() {
    expiry.close();
  }

  void end(CloseReason reason) {
    pendingLogin.leave();
    heap.end();
    leave();
    if (account != null
        && (reason == CloseReason.SLOW_CONSUMER_PENDING_BYTES
            || reason == CloseReason.SLOW_CONSUMER_WRITE_DEADLINE)) {
      account.past().slow();
    }
    environment.events().disconnected(session, reason);
  }

  private void leave() {
    Account former = account;
    if (former != null) {
      subscriptions.clear();
      former.connections(session.isLeafNode()).decrementAndGet();
      environment.connections().left(session, former);
      Counts now =
          session.isLeafNode() ? joined : Snapshots.counts(session); // its link counts for it
      former
          .past()
          .received(now.messagesIn() - joined.messagesIn(), now.bytesIn() - joined.bytesIn());
      former
          .past()
          .sent(now.messagesOut() - joined.messagesOut(), now.bytesOut() - joined.bytesOut());
      environment.events().moved(former);
    }
  }
}
