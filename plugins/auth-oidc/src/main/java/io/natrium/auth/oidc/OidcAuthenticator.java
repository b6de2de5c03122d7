package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.nimbusds.jwt.SignedJWT;
import io.natrium.auth.oidc.Providers.Provider;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Decides on tokens of the configured issuers, and leaves all other credentials to the other
 * authenticators. Thread: any; tokens are parsed and verified by the workers.
 */
final class OidcAuthenticator implements Authenticator {

  /** The configuration's users would refuse a token that they do not know. */
  private static final int BEFORE_THE_USERS = 50;

  /** What the rest of a CONNECT may take beside a token. */
  private static final int OTHER_FIELDS = 4096;

  private static final AuthDecision ABSTAIN = new AuthDecision.Abstain();

  private final Providers providers;
  private final Accounts accounts;
  private final Executor workers;
  private final InstantSource clock;

  OidcAuthenticator(Providers providers, Accounts accounts, Executor workers, InstantSource clock) {
    this.providers = providers;
    this.accounts = accounts;
    this.workers = workers;
    this.clock = clock;
  }

  @Override
  public int order() {
    return BEFORE_THE_USERS;
  }

  @Override
  public boolean required() {
    return !providers.isEmpty();
  }

  @Override
  public int maxConnectLine() {
    return required() ? Token.MAX_LENGTH + OTHER_FIELDS : 0;
  }

  @Override
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    String token = token(request);
    return token.isEmpty()
        ? completedStage(ABSTAIN)
        : CompletableFuture.supplyAsync(() -> judge(token, request), workers)
            .thenCompose(Function.identity());
  }

  private String token(AuthRequest request) {
    return required() ? Token.textOf(request) : "";
  }

  private Provider providerOf(Token token) throws RefusedException {
    Provider provider = providers.of(token.issuer());
    if (provider == null) {
      throw new RefusedException("its issuer " + shown(token.issuer()) + " is not configured");
    }
    return provider;
  }

  private CompletionStage<AuthDecision> judge(String text, AuthRequest request) {
    Token token;
    Provider provider;
    try {
      token = Token.parse(text);
      provider = providerOf(token);
    } catch (RefusedException foreign) {
      return completedStage(ABSTAIN); // review tells the reason if nobody else takes it
    }
    try {
      if (!(token.jwt() instanceof SignedJWT signed)) {
        throw new RefusedException("it is not signed");
      }
      provider.issuer().check(signed.getHeader(), token.claims(), clock.instant());
      // The verdict has to come before the timeout of the login, which sends an error.
      Duration maxWait = request.patience().multipliedBy(9).dividedBy(10);
      return new SignatureCheck(signed, provider.keys(), workers, maxWait)
          .run()
          .thenApply(
              refusal ->
                  refusal.isPresent()
                      ? deny(refusal.get())
                      : admit(token, provider.issuer(), request));
    } catch (RefusedException refused) {
      return completedStage(deny(refused));
    }
  }

  private AuthDecision admit(Token verified, Issuer issuer, AuthRequest request) {
    try {
      return new AuthDecision.Admit(
          issuer.grant(verified.claims(), request.connectionType(), accounts, clock.instant()));
    } catch (RefusedException refused) {
      return deny(refused);
    }
  }

  private static AuthDecision deny(RefusedException refused) {
    return new AuthDecision.Deny("OIDC token refused: " + refused.getMessage(), refused.refusal());
  }

  @Override
  public CompletionStage<AuthDecision> review(AuthRequest request, AuthDecision verdict) {
    if (required() && verdict instanceof AuthDecision.Admit admit && isNobody(admit.grant())) {
      // Another plugin may admit clients without a name.
      return completedStage(new AuthDecision.Deny("no credentials"));
    }
    String token = token(request);
    boolean isWrong =
        verdict instanceof AuthDecision.Deny deny && deny.cause() == Refusal.CREDENTIALS;
    return isWrong && !token.isEmpty()
        ? CompletableFuture.supplyAsync(() -> explain(token, verdict), workers)
        : completedStage(verdict);
  }

  private static boolean isNobody(Grant grant) {
    return grant.user().isEmpty() && grant.account().equals(Grant.GLOBAL_ACCOUNT);
  }

  private AuthDecision explain(String token, AuthDecision refusal) {
    try {
      providerOf(Token.parse(token));
      return refusal;
    } catch (RefusedException foreign) {
      return deny(foreign);
    }
  }
}
