package io.natrium.auth.jwt;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.ActivationClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.ClaimsData;
import io.natrium.shared.jwt.ImportClaim;
import io.natrium.shared.trust.Claim;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.subject.TransformException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accounts whose claims are in force. Thread: any asks; changes come one after another on the
 * plugin's threads.
 */
final class ClaimedAccounts {

  private static final Logger LOG = LoggerFactory.getLogger(ClaimedAccounts.class);

  private final Supplier<SigningRules> rules;
  private final Accounts kernel;
  private final ScheduledExecutorService timers;
  private final Executor changes;
  private final Clock clock;
  private final Map<String, ClaimedAccount> inForce = new ConcurrentHashMap<>();

  /**
   * The accounts whose tokens are being fetched, each with the token that has overtaken the fetch:
   * none yet, or an empty one for a removal.
   */
  private final Map<String, Optional<String>> awaited = new ConcurrentHashMap<>();

  /** Never adopted, since the kernel has their tokens until it has retired them. Changes only. */
  private final Set<String> removed = new HashSet<>();

  /** What the log has said about the activation tokens of each account. Changes only. */
  private final Map<String, List<String>> refusedImports = new HashMap<>();

  /** Updates that are not valid yet. Changes only. */
  private final Map<String, String> postponed = new HashMap<>();

  private volatile Consumer<ClaimedAccount> updated = account -> {};

  /** The accounts that import, by the one they import from. Only changes write it. */
  private final Map<String, Set<String>> importers = new ConcurrentHashMap<>();

  /** What happens when something of an account expires. Changes only. */
  private final Map<String, Future<?>> expiries = new HashMap<>();

  /**
   * Makes them; none is in force.
   *
   * @param changes runs tasks one after another
   */
  ClaimedAccounts(
      Supplier<SigningRules> rules,
      Accounts kernel,
      ScheduledExecutorService timers,
      Executor changes,
      Clock clock) {
    this.rules = rules;
    this.kernel = kernel;
    this.timers = timers;
    this.changes = changes;
    this.clock = clock;
  }

  /** An account that is in force, null if it is not. */
  ClaimedAccount get(String name) {
    return inForce.get(name);
  }

  /** The token in force, also from before a reload of the plugin. */
  Optional<String> token(String name) {
    return Optional.ofNullable(inForce.get(name))
        .map(ClaimedAccount::token)
        .or(() -> kernel.spec(name).map(spec -> spec.token().token()))
        .filter(token -> !token.isEmpty());
  }

  /** Whether an account has not expired, and its signer is still trusted. */
  boolean isUsable(ClaimedAccount account) {
    return !account.isExpired(clock.instant())
        && (account.token().isEmpty() || rules.get().trusts(account.claims().claims()));
  }

  String system() {
    return kernel.system();
  }

  boolean isSystem(String name) {
    return name.equals(kernel.system());
  }

  /** Sets the callback for accounts that an {@link #update} has changed. */
  void onUpdate(Consumer<ClaimedAccount> listener) {
    updated = listener;
  }

  /** Whether every account that one imports from is in force. */
  boolean isComplete(ClaimedAccount account) {
    return account.claims().imports().stream().allMatch(one -> inForce.containsKey(one.account()));
  }

  /**
   * Puts the claims of a token into force. Clients of the account follow them at once, those of
   * others are left alone.
   *
   * @return fails with a {@link BadTokenException} if the token is not sound; nothing changes then
   */
  CompletionStage<ClaimedAccount> put(String name, String token) {
    return change(() -> putNow(name, token));
  }

  private <T> CompletionStage<T> change(Supplier<CompletionStage<T>> step) {
    return CompletableFuture.supplyAsync(step, changes).thenCompose(done -> done);
  }

  private void postpone(String name, String token, long seconds) {
    if (token.equals(postponed.put(name, token))) {
      return;
    }
    Runnable due =
        () -> {
          if (postponed.remove(name, token)) {
            report(name, putNow(name, token).thenApply(this::tellUpdated));
          }
        };
    timers.schedule(() -> changes.execute(due), seconds, TimeUnit.SECONDS);
  }

  private CompletionStage<ClaimedAccount> putNow(String name, String token) {
    postponed.computeIfPresent(name, (key, waiting) -> waiting.equals(token) ? waiting : null);
    ClaimedAccount known = inForce.get(name);
    if (known != null && known.token().equals(token)) {
      return known.whenApplied();
    }
    try {
      AccountClaims claims = Claim.Issued.read(name, token).claims();
      rules.get().checkTrusted(claims.claims());
      Instant now = clock.instant();
      boolean begun = claims.claims().hasBegun(now);
      if (known != null && !begun) {
        postpone(name, token, claims.claims().notBefore() - now.getEpochSecond());
      }
      // An expired token replaces one in force: it is how an operator ends an account.
      List<String> problems = claims.claims().problems(now);
      if (!problems.isEmpty() && (known == null || !begun)) {
        throw new BadTokenException("account validation failed: " + problems.get(0));
      }

      return apply(token, claims);
    } catch (BadTokenException bad) {
      return CompletableFuture.failedStage(bad);
    }
  }

  /**
   * Fetches the token of an account and puts it into force. An update or a removal that comes
   * meanwhile wins, because the fetched token may be older. One call at a time for each name.
   */
  CompletionStage<ClaimedAccount> fetch(String name, AccountResolver resolver) {
    awaited.put(name, Optional.empty());
    return resolver
        .fetch(name)
        .thenCompose(token -> change(() -> fetched(name, token)))
        .whenComplete((account, failure) -> awaited.remove(name));
  }

  private CompletionStage<ClaimedAccount> fetched(String name, Optional<String> token) {
    Optional<String> latest =
        awaited
            .getOrDefault(name, Optional.empty())
            .or(() -> token)
            .filter(text -> !text.isEmpty());
    return latest.isPresent()
        ? putNow(name, latest.get())
        : CompletableFuture.failedStage(new BadTokenException("account missing: " + name));
  }

  /**
   * Takes over an account that the kernel has from before a reload of the plugin, so that updates
   * and the end of its token reach its clients.
   */
  CompletionStage<Void> adopt(String name) {
    return change(
        () -> {
          String token = kernel.spec(name).map(spec -> spec.token().token()).orElse("");
          return token.isEmpty() || inForce.containsKey(name) || removed.contains(name)
              ? CompletableFuture.<Void>completedStage(null)
              : putNow(name, token)
                  .<Void>thenApply(adopted -> null)
                  .exceptionallyCompose(expired -> kernel.review(name));
        });
  }

  /** Lets the system account's own key sign its users until its token is there. */
  CompletionStage<ClaimedAccount> bootstrap(String name) {
    return change(
        () ->
            inForce.containsKey(name)
                ? inForce.get(name).whenApplied()
                : apply("", AccountClaims.unlimited(name)));
  }

  private CompletionStage<ClaimedAccount> apply(String token, AccountClaims claims) {
    String name = claims.claims().subject();
    ClaimedAccount former = inForce.get(name);
    ClaimedAccount next =
        new ClaimedAccount(token, claims, allowed(claims), new CompletableFuture<>());
    AccountSpec spec;
    try {
      spec = withImplicitExports(claims).specified(next.allowed(), token);
    } catch (TransformException wrong) {
      return CompletableFuture.failedStage(new BadTokenException(wrong.getMessage()));
    }
    inForce.put(name, next);
    noteImports(former, next);
    awaitExpiry(next);
    kernel
        .apply(spec)
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                next.applied().complete(null);
              } else {
                next.applied().completeExceptionally(failure);
              }
            });
    if (former == null || !former.claims().sharesAs(claims)) {
      reconsiderImporters(name);
    }
    LOG.debug("Updated account claims: {}/{}", name, claims.claims().name());
    return next.whenApplied();
  }

  private List<ImportClaim> allowed(AccountClaims importer) {
    List<String> refused = new ArrayList<>();
    List<ImportClaim> allowed =
        new ImportRights(this::claims, rules.get(), refused::add)
            .allowed(importer, clock.instant());
    if (!refused.equals(refusedImports.put(importer.claims().subject(), List.copyOf(refused)))) {
      refused.forEach(why -> LOG.warn("{}", why));
    }
    return allowed;
  }

  private AccountClaims claims(String name) {
    ClaimedAccount account = inForce.get(name);
    return account == null ? null : withImplicitExports(account.claims());
  }

  private AccountClaims withImplicitExports(AccountClaims claims) {
    return isSystem(claims.claims().subject()) ? claims.asSystemAccount() : claims;
  }

  private void noteImports(ClaimedAccount former, ClaimedAccount next) {
    if (former != null) {
      for (ImportClaim one : former.claims().imports()) {
        importers.getOrDefault(one.account(), new LinkedHashSet<>()).remove(next.name());
      }
    }
    for (ImportClaim one : next.claims().imports()) {
      importers
          .computeIfAbsent(one.account(), key -> ConcurrentHashMap.newKeySet())
          .add(next.name());
    }
  }

  private void reconsiderImporters(String exporter) {
    // A copy, because those that are applied again are entered again.
    List.copyOf(importers.getOrDefault(exporter, Set.of())).forEach(this::reconsider);
  }

  /** Looks whether an account may still import what it does, and may import more. */
  private void reconsider(String name) {
    ClaimedAccount known = inForce.get(name);
    if (known == null || known.allowed().equals(allowed(known.claims()))) {
      return;
    }
    apply(known.token(), known.claims())
        .exceptionally(
            failure -> {
              LOG.error("The imports of account {} could not be changed", name, failure);
              return null;
            });
  }

  /** Whether somebody uses an account, or waits to import from it. */
  boolean isNeeded(String name) {
    return inForce.containsKey(name)
        || awaited.containsKey(name)
        || !importers.getOrDefault(name, Set.of()).isEmpty();
  }

  /**
   * Puts the claims of a token into force if the account is used here.
   *
   * @return empty if it is not
   */
  CompletionStage<Optional<ClaimedAccount>> update(String name, String token) {
    return change(
        () -> {
          awaited.replace(name, Optional.of(token));
          return isNeeded(name)
              ? putNow(name, token).thenApply(this::tellUpdated)
              : CompletableFuture.completedStage(Optional.empty());
        });
  }

  private Optional<ClaimedAccount> tellUpdated(ClaimedAccount account) {
    updated.accept(account);
    return Optional.of(account);
  }

  /** Removes all other accounts, but for the system account. */
  void retain(Set<String> names) {
    for (String name : inForce.keySet()) {
      if (!names.contains(name) && !isSystem(name)) {
        report(name, remove(name));
      }
    }
  }

  /** Checks the activation tokens of all imports again, because the rules may have changed. */
  void reconsiderImports() {
    changes.execute(() -> List.copyOf(inForce.keySet()).forEach(this::reconsider));
  }

  /** Logs a change that fails. */
  static void report(String name, CompletionStage<?> change) {
    change.exceptionally(
        refused -> {
          LOG.error("Account {} stays as it is: {}", name, BadTokenException.reason(refused));
          return null;
        });
  }

  /** Removes an account; its clients are disconnected. */
  CompletionStage<Void> remove(String name) {
    return change(
        () -> {
          awaited.replace(name, Optional.of(""));
          postponed.remove(name);
          refusedImports.remove(name);
          removed.add(name);
          ClaimedAccount gone = inForce.remove(name);
          Optional.ofNullable(expiries.remove(name)).ifPresent(timer -> timer.cancel(false));
          if (gone != null) {
            for (ImportClaim one : gone.claims().imports()) {
              importers.getOrDefault(one.account(), new LinkedHashSet<>()).remove(name);
            }
            reconsiderImporters(name);
          } else if (token(name).isEmpty()) {
            return CompletableFuture.<Void>completedStage(null);
          }
          // The account may have been created again by then.
          return kernel
              .review(name)
              .thenComposeAsync(
                  asked ->
                      inForce.containsKey(name)
                          ? CompletableFuture.completedStage(null)
                          : kernel.retire(name),
                  changes);
        });
  }

  /** Looks again when the first of the account's own token and its activation tokens ends. */
  private void awaitExpiry(ClaimedAccount account) {
    Instant now = clock.instant();
    Instant first = null;
    List<ClaimsData> tokens = new ArrayList<>();
    tokens.add(account.claims().claims());
    for (ImportClaim one : account.allowed()) {
      ImportRights.activation(one).map(ActivationClaims::claims).ifPresent(tokens::add);
    }
    for (ClaimsData token : tokens) {
      Instant end = token.end().orElse(Instant.MAX);
      if (end.isAfter(now) && !end.equals(Instant.MAX) && (first == null || end.isBefore(first))) {
        first = end;
      }
    }
    Future<?> timer =
        first == null
            ? null
            : timers.schedule(
                () -> changes.execute(() -> expire(account.name())),
                Duration.between(now, first).toMillis() + 1,
                TimeUnit.MILLISECONDS);
    Future<?> former =
        timer == null ? expiries.remove(account.name()) : expiries.put(account.name(), timer);
    if (former != null) {
      former.cancel(false);
    }
  }

  private void expire(String name) {
    ClaimedAccount account = inForce.get(name);
    if (account == null) {
      return;
    }
    if (account.isExpired(clock.instant())) {
      LOG.info("The token of account {}/{} has expired", name, account.claims().claims().name());
      kernel.review(name);
    } else {
      reconsider(name);
      awaitExpiry(inForce.get(name));
    }
  }
}
