package io.natrium.auth.jwt;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.natrium.shared.callout.Callee;
import io.natrium.shared.callout.Callout;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.CalloutClaims;
import io.natrium.shared.jwt.NonceSignature;
import io.natrium.shared.jwt.SignedToken;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.auth.TrustedProxies;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Decides by the tokens that users show. Nobody is let in without one. Thread: any; tokens and
 * signatures are checked on the plugin's threads, for so many peers at a time.
 */
final class JwtAuthenticator implements Authenticator {

  private static final int BEFORE_OTHERS = 50;
  private static final int MOST_WAITING = 65_536;

  private final Supplier<OperatorOptions> options;
  private final Supplier<SigningRules> rules;
  private final TokenCache tokens;
  private final AccountLookup accounts;
  private final Supplier<Optional<TrustedProxies>> proxies;
  private final Callout callout;
  private final Executor workers;
  private final Clock clock;
  private final AtomicInteger waiting = new AtomicInteger();
  private final LongAdder notPinned = new LongAdder();

  /** The requests of peers that were admitted, for when they are asked about again. */
  private final Cache<AuthRequest, Boolean> admitted =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().build();

  JwtAuthenticator(
      Supplier<OperatorOptions> options,
      Supplier<SigningRules> rules,
      TokenCache tokens,
      AccountLookup accounts,
      Supplier<Optional<TrustedProxies>> proxies,
      Callout callout,
      Executor workers,
      Clock clock) {
    this.options = options;
    this.rules = rules;
    this.tokens = tokens;
    this.accounts = accounts;
    this.proxies = proxies;
    this.callout = callout;
    this.workers = workers;
    this.clock = clock;
  }

  @Override
  public int order() {
    return BEFORE_OTHERS;
  }

  @Override
  public boolean required() {
    return true;
  }

  @Override
  public boolean challenges() {
    return true;
  }

  @Override
  public int maxConnectLine() {
    return SignedToken.MAX_CONNECT_LINE;
  }

  @Override
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    if (waiting.incrementAndGet() > MOST_WAITING) {
      waiting.decrementAndGet();
      return CompletableFuture.completedStage(
          new AuthDecision.Deny("too many tokens wait to be checked", Refusal.UNAVAILABLE));
    }
    CompletableFuture<AuthDecision> verdict = new CompletableFuture<>();
    verdict.whenComplete((decision, failure) -> waiting.decrementAndGet());
    try {
      workers.execute(
          () ->
              judge(request)
                  .whenComplete(
                      (decision, failure) -> {
                        if (failure == null) {
                          verdict.complete(decision);
                        } else {
                          verdict.completeExceptionally(failure);
                        }
                      }));
    } catch (RejectedExecutionException stopped) {
      verdict.completeExceptionally(stopped);
    }
    return verdict;
  }

  private CompletionStage<AuthDecision> judge(AuthRequest request) {
    OperatorOptions now = options.get();
    try {
      String proxy = proxy(request);
      UserClaims user = user(request, now);
      if (user.terms().proxyRequired() && proxy.isEmpty()) {
        throw new LoginRefused("proxy connection required", Refusal.PROXY_REQUIRED);
      }
      UserChecks.checkToken(user, clock.instant());
      checkPinned(user.account(), now.pinned());
      return accounts
          .find(user.account(), request.peer().host())
          .handle(
              (account, failure) ->
                  new Judged(account, judged(request, user, proxy, account, failure)))
          .thenCompose(judged -> reviewed(request, user, judged))
          .thenApply(verdict -> concluded(request, verdict));
    } catch (LoginRefused refused) {
      return CompletableFuture.completedStage(denial(request, refused, Grant.GLOBAL_ACCOUNT));
    } catch (RuntimeException
        | Error failure) { // whatever it is, the peer must not be left waiting
      return CompletableFuture.failedStage(failure);
    }
  }

  /** An expired operator admits nobody new, but connected peers stay. */
  private void checkOperator(AuthRequest request, ClaimedAccount account) throws LoginRefused {
    if (admitted.getIfPresent(request) == null) {
      try {
        rules.get().checkOperatorIsCurrent(account.claims().claims(), clock.instant());
      } catch (BadTokenException expired) {
        throw new LoginRefused(expired.getMessage());
      }
    }
  }

  /** A callout may have placed the peer into the account of another operator. */
  private AuthDecision concluded(AuthRequest request, AuthDecision verdict) {
    if (verdict instanceof AuthDecision.Admit admit) {
      String name = admit.grant().account();
      try {
        checkOperator(
            request,
            accounts
                .inForce(name)
                .orElseThrow(
                    () -> new LoginRefused("account missing: " + name, Refusal.ACCOUNT_EXPIRED)));
      } catch (LoginRefused refused) {
        return denial(request, refused, name);
      }
      admitted.put(request, true);
    }
    return verdict;
  }

  private void checkPinned(String account, Set<String> pinned) throws LoginRefused {
    if (!pinned.isEmpty() && !pinned.contains(account) && !accounts.isSystem(account)) {
      notPinned.increment();
      throw new LoginRefused("Account " + account + " not listed as operator pinned account");
    }
  }

  /** How many users were refused because their account is not pinned. */
  long notPinned() {
    return notPinned.sum();
  }

  /** A verdict and the account it is about, null if that was not found. */
  private record Judged(ClaimedAccount account, AuthDecision verdict) {}

  /** Lets the service of the account decide, if it has one that has a say in the user. */
  private CompletionStage<AuthDecision> reviewed(
      AuthRequest request, UserClaims user, Judged judged) {
    if (judged.verdict() instanceof AuthDecision.Deny
        || !judged.account().claims().callout().isEnabled()) {
      return CompletableFuture.completedStage(judged.verdict());
    }
    String account = judged.account().name();
    CalloutClaims service = judged.account().claims().callout();
    String key = user.claims().subject();
    CompletionStage<AuthDecision> decided =
        service.authUsers().contains(key)
            ? CompletableFuture.completedStage(judged.verdict())
            : callout.ask(new Callee(account, account, service.curveKey()), request, key);
    return decided.thenApply(
        verdict ->
            verdict instanceof AuthDecision.Admit admit && admit.grant().account().equals(account)
                ? new AuthDecision.Admit(Callout.withoutAsking(admit.grant()))
                : verdict);
  }

  private AuthDecision judged(
      AuthRequest request,
      UserClaims user,
      String proxy,
      ClaimedAccount account,
      Throwable failure) {
    try {
      if (failure != null) {
        throw new LoginRefused(
            "Account JWT lookup error: " + BadTokenException.reason(failure),
            AccountLookup.isOutage(failure) ? Refusal.UNAVAILABLE : Refusal.ACCOUNT_EXPIRED);
      }
      Instant now = clock.instant();
      UserClaims placed = new UserChecks(rules.get()).onItsTerms(user, account, now);
      checkOperator(request, account);
      UserChecks.checkPeer(placed, request, proxy, now);
      if (!placed.terms().bearer()) {
        checkSignature(request, placed);
      }
      // A bearer token is enough to connect, and so is not shown to anybody.
      String shown = placed.terms().bearer() ? "" : request.credentials().jwt();
      Grant grant = UserChecks.grant(placed, shown, account.claims(), proxy, now);
      return new AuthDecision.Admit(
          placed.terms().bearer() && isSentinel(request) ? grant.anonymous() : grant);
    } catch (LoginRefused refused) {
      return denial(request, refused, account == null ? Grant.GLOBAL_ACCOUNT : account.name());
    } catch (RuntimeException | Error broken) {
      throw new CompletionException(broken);
    }
  }

  private static String tokenOf(AuthRequest request) {
    Credentials shown = request.credentials();
    return shown.jwt().isEmpty() && request.protocol().equals("mqtt")
        ? shown.password()
        : shown.jwt();
  }

  /** Whether the default sentinel stands for a peer that has got in. */
  private boolean isSentinel(AuthRequest request) {
    try {
      tokens.user(tokenOf(request));
      return false;
    } catch (BadTokenException none) {
      return true;
    }
  }

  /** The user of the token that a peer shows, or of the one that stands for peers without. */
  private UserClaims user(AuthRequest request, OperatorOptions now) throws LoginRefused {
    String token = tokenOf(request);
    try {
      return tokens.user(token);
    } catch (BadTokenException bad) {
      if (now.sentinel().isEmpty()) {
        throw new LoginRefused(
            token.isEmpty()
                ? "Authentication requires a user JWT"
                : "User JWT not valid: " + bad.getMessage());
      }
    }
    try {
      return tokens.user(now.sentinel());
    } catch (BadTokenException bad) {
      throw new LoginRefused("default sentinel JWT not valid: " + bad.getMessage());
    }
  }

  private void checkSignature(AuthRequest request, UserClaims user) throws LoginRefused {
    if (admitted.getIfPresent(request) != null) {
      return;
    }
    String signature = request.credentials().signature();
    if (signature.isEmpty()) {
      throw new LoginRefused("Signature missing");
    }
    if (!NonceSignature.isValid(user.claims().subject(), request.nonce(), signature)) {
      throw new LoginRefused("Signature not verified");
    }
  }

  /** The trusted proxy that the peer comes through, empty for none. */
  private String proxy(AuthRequest request) throws LoginRefused {
    TrustedProxies.Finding found =
        proxies.get().map(known -> known.find(request)).orElseGet(TrustedProxies.Finding.None::new);
    if (found instanceof TrustedProxies.Finding.Untrusted) {
      throw new LoginRefused("proxy is not trusted", Refusal.PROXY_NOT_TRUSTED);
    }
    return found instanceof TrustedProxies.Finding.Through through ? through.key() : "";
  }

  private AuthDecision denial(AuthRequest request, LoginRefused refused, String account) {
    String who = tokens.described(request.credentials());
    String reason = who.isEmpty() ? refused.getMessage() : who + ", " + refused.getMessage();
    return new AuthDecision.Deny(
        BadTokenException.inOneLine(reason), refused.refusal(), account, "");
  }
}
