package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.natrium.auth.oidc.Providers.Provider;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import java.text.ParseException;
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

  private static final int MAX_TOKEN = 32 << 10;

  /** What the rest of a CONNECT may take beside a token. */
  private static final int OTHER_FIELDS = 4096;

  private static final AuthDecision ABSTAIN = new AuthDecision.Abstain();

  /** A token whose claims are not verified yet. */
  private record Parsed(JWT token, JWTClaimsSet claims, Provider provider) {}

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
    return required() ? MAX_TOKEN + OTHER_FIELDS : 0;
  }

  @Override
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    String token = token(request);
    return token.isEmpty()
        ? completedStage(ABSTAIN)
        : CompletableFuture.supplyAsync(() -> judge(token), workers)
            .thenCompose(Function.identity());
  }

  /** The token or password if it has the form of a JWT, else empty. */
  private String token(AuthRequest request) {
    Credentials shown = request.credentials();
    String text = isJwt(shown.token()) ? shown.token() : shown.password();
    return required() && !request.byCertificate() && isJwt(text) ? text.strip() : "";
  }

  /** The header of a JWT is a JSON object, whose Base64 begins with this letter. */
  private static boolean isJwt(String text) {
    return text.startsWith("e") && text.indexOf('.') < text.lastIndexOf('.');
  }

  private Parsed parse(String text) throws RefusedException {
    if (text.length() > MAX_TOKEN) {
      throw new RefusedException("it is longer than " + MAX_TOKEN + " characters");
    }
    JWT token;
    JWTClaimsSet claims;
    try {
      token = JWTParser.parse(text);
      claims = token.getJWTClaimsSet();
    } catch (ParseException | RuntimeException malformed) { // its message may quote the token
      throw new RefusedException("it is not a well-formed JWT");
    }
    if (claims == null) {
      throw new RefusedException("it is encrypted");
    }
    Provider provider = providers.of(claims.getIssuer());
    if (provider == null) {
      throw new RefusedException("its issuer " + shown(claims.getIssuer()) + " is not configured");
    }
    return new Parsed(token, claims, provider);
  }

  private CompletionStage<AuthDecision> judge(String text) {
    Parsed parsed;
    try {
      parsed = parse(text);
    } catch (RefusedException foreign) {
      return completedStage(ABSTAIN); // review tells the reason if nobody else takes it
    }
    try {
      if (!(parsed.token() instanceof SignedJWT signed)) {
        throw new RefusedException("it is not signed");
      }
      parsed.provider().issuer().check(signed.getHeader(), parsed.claims(), clock.instant());
      KeyCache cache = parsed.provider().keys();
      SigningKeys keys = cache.keys();
      if (keys.verifies(signed)) {
        return completedStage(admit(parsed));
      }
      // Some providers keep the id when they replace a key, so a wrong signature counts too.
      return cache.after(keys).thenApplyAsync(fresh -> judgeAgain(parsed, signed, fresh), workers);
    } catch (RefusedException refused) {
      return completedStage(deny(refused));
    }
  }

  private AuthDecision judgeAgain(Parsed parsed, SignedJWT signed, SigningKeys keys) {
    try {
      if (keys.verifies(signed)) {
        return admit(parsed);
      }
      String failure = parsed.provider().keys().failure();
      throw new RefusedException(
          (keys.hasKeyFor(signed.getHeader())
                  ? "its signature is wrong"
                  : "its key " + shown(signed.getHeader().getKeyID()) + " is unknown")
              + (failure.isEmpty() ? "" : ", and the keys cannot be fetched: " + failure));
    } catch (RefusedException refused) {
      return deny(refused);
    }
  }

  private AuthDecision admit(Parsed verified) throws RefusedException {
    return new AuthDecision.Admit(
        verified.provider().issuer().grant(verified.claims(), accounts, clock.instant()));
  }

  private static AuthDecision deny(RefusedException refused) {
    return new AuthDecision.Deny("OIDC token refused: " + refused.getMessage());
  }

  @Override
  public CompletionStage<AuthDecision> review(AuthRequest request, AuthDecision verdict) {
    if (required() && verdict instanceof AuthDecision.Admit admit && isNobody(admit.grant())) {
      // A server whose only users are those of the system account is otherwise open.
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
      parse(token);
      return refusal;
    } catch (RefusedException foreign) {
      return deny(foreign);
    }
  }
}
