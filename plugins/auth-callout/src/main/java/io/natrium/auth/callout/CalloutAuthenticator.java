package io.natrium.auth.callout;

import io.natrium.shared.callout.Callout;
import io.natrium.shared.jwt.SignedToken;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Lets the service decide on peers, whatever the configuration's own users say of them, except on
 * those that it has no say in. Thread: any.
 */
final class CalloutAuthenticator implements Authenticator {

  private static final int AFTER_THE_USERS = 200;

  private final Supplier<CalloutOptions> options;
  private final Callout callout;

  CalloutAuthenticator(Supplier<CalloutOptions> options, Callout callout) {
    this.options = options;
    this.callout = callout;
  }

  @Override
  public int order() {
    return AFTER_THE_USERS;
  }

  @Override
  public boolean required() {
    return options.get().isConfigured();
  }

  @Override
  public int maxConnectLine() {
    return required() ? SignedToken.MAX_CONNECT_LINE : 0;
  }

  @Override
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    return CompletableFuture.completedStage(new AuthDecision.Abstain());
  }

  @Override
  public CompletionStage<AuthDecision> review(AuthRequest request, AuthDecision verdict) {
    CalloutOptions now = options.get();
    if (!now.isConfigured()) {
      return CompletableFuture.completedStage(verdict);
    }
    CompletionStage<AuthDecision> reviewed =
        hasSay(now, request, verdict)
            ? callout.ask(now.callee(), request, knownAs(request, verdict))
            : CompletableFuture.completedStage(verdict);
    return reviewed.thenApply(decision -> settled(now, decision));
  }

  /** Whether the service decides on a peer of whom the others say something. */
  private static boolean hasSay(CalloutOptions now, AuthRequest request, AuthDecision verdict) {
    if (verdict instanceof AuthDecision.Deny deny
        && deny.cause() != Refusal.CREDENTIALS
        && deny.cause() != Refusal.UNAVAILABLE) {
      return false;
    }
    if (verdict instanceof AuthDecision.Admit admit
        && !admit.grant().account().equals(Grant.GLOBAL_ACCOUNT)
        && !now.allowedAccounts().isEmpty()
        && !now.allowedAccounts().contains(admit.grant().account())) {
      return false;
    }
    return !now.authUsers().contains(knownAs(request, verdict));
  }

  private static String knownAs(AuthRequest request, AuthDecision verdict) {
    return verdict instanceof AuthDecision.Admit admit && !admit.grant().user().isEmpty()
        ? admit.grant().user()
        : named(request.credentials());
  }

  /** The service gets the user name even if that is a token, which logs hide. */
  private static String named(Credentials shown) {
    return shown.nkey().isEmpty() && !shown.user().isEmpty() ? shown.user() : shown.shownAs();
  }

  /**
   * The verdict as it counts: those who are in the account of the service may not ask it, and its
   * account is told of those who are refused.
   */
  private static AuthDecision settled(CalloutOptions now, AuthDecision decision) {
    if (decision instanceof AuthDecision.Deny deny) {
      return new AuthDecision.Deny(deny.reason(), deny.cause(), now.account(), deny.explanation());
    }
    if (!(decision instanceof AuthDecision.Admit admit)
        || !admit.grant().account().equals(now.account())) {
      return decision;
    }
    return new AuthDecision.Admit(Callout.withoutAsking(admit.grant()));
  }
}
