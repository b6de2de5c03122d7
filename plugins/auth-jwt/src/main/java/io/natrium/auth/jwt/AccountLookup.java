package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.ImportClaim;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.time.Backoff;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for accounts when somebody needs them: a user, or an account that imports from them.
 * Thread: any.
 */
final class AccountLookup {

  private static final Logger LOG = LoggerFactory.getLogger(AccountLookup.class);
  private static final int MOST_WANTED = 65_536;
  private static final long MAX_RETRY_SECONDS = 16;
  private static final String LIMITED = "too many lookups of unknown accounts";

  private final ClaimedAccounts accounts;
  private final AccountResolver resolver;
  private final Clock clock;
  private final LookupLimit limit;
  private final ObjLongConsumer<Runnable> timers;

  /** The exporters that an outage of the resolver has kept away, and that are tried again. */
  private final Set<String> retried = ConcurrentHashMap.newKeySet();

  private final Map<String, CompletableFuture<ClaimedAccount>> wanted = new ConcurrentHashMap<>();

  /** Accounts whose exporters are being looked for. Their users wait, or would miss imports. */
  private final Map<String, CompletableFuture<ClaimedAccount>> arriving = new ConcurrentHashMap<>();

  /** When the missing exporters of an account may be looked for again. */
  private final Map<String, Instant> retries = new ConcurrentHashMap<>();

  /** Makes one that looks for any number of unknown accounts, and has no timers. */
  AccountLookup(ClaimedAccounts accounts, AccountResolver resolver, Clock clock) {
    this(
        accounts,
        resolver,
        clock,
        new LookupLimit(() -> 0, System::nanoTime, (task, nanos) -> task.run()),
        (task, nanos) -> {});
  }

  AccountLookup(
      ClaimedAccounts accounts,
      AccountResolver resolver,
      Clock clock,
      LookupLimit limit,
      ObjLongConsumer<Runnable> timers) {
    this.timers = timers;
    this.limit = limit;
    this.accounts = accounts;
    this.resolver = resolver;
    this.clock = clock;
    accounts.onUpdate(this::withImports);
  }

  /** Puts an account into force that the server itself needs, with its newest token. */
  void bring(String name) {
    accounts
        .adopt(name)
        .thenCompose(adopted -> load(name))
        .thenCompose(this::withImports)
        .exceptionally(
            missing -> {
              LOG.debug("Account {} is not found: {}", name, BadTokenException.reason(missing));
              return null;
            });
  }

  /** Whether a failed search leaves open if the account exists. */
  static boolean isOutage(Throwable failure) {
    return failure instanceof CompletionException wrapped
        ? isOutage(wrapped.getCause())
        : failure instanceof IOException;
  }

  /** An account that is in force. */
  Optional<ClaimedAccount> inForce(String name) {
    return Optional.ofNullable(accounts.get(name));
  }

  boolean isSystem(String name) {
    return accounts.isSystem(name);
  }

  /** Finds an account for a peer. The limit spares those in force and in the directory. */
  CompletionStage<ClaimedAccount> find(String name, String address) {
    if (accounts.get(name) != null || !PublicNkey.isValid(name, PublicNkey.Kind.ACCOUNT)) {
      return find(name);
    }
    if (!limit.isExceededBy(address)) {
      return findAndCount(name, address);
    }
    return resolver
        .local()
        .fetch(name)
        .thenCompose(
            token -> token.isPresent() ? CompletableFuture.completedStage(true) : limit.turn(name))
        .thenCompose(
            allowed ->
                allowed
                    ? findAndCount(name, address)
                    : CompletableFuture.failedStage(
                        limit.hasMissed(name)
                            ? new BadTokenException(LIMITED)
                            : new IOException(LIMITED)));
  }

  private CompletionStage<ClaimedAccount> findAndCount(String name, String address) {
    return find(name)
        .whenComplete(
            (account, failure) -> {
              if (failure != null && !isOutage(failure)) {
                limit.missed(name, address);
              }
            });
  }

  /**
   * Finds an account; it can be used when the stage completes, and so can what it imports.
   *
   * @return fails with a {@link BadTokenException} if there is none, or its token is not sound
   */
  CompletionStage<ClaimedAccount> find(String name) {
    ClaimedAccount known = accounts.get(name);
    if (known == null || !accounts.isUsable(known) || arriving.containsKey(name)) {
      return once(arriving, name, () -> load(name).thenCompose(this::withImports))
          .thenCompose(
              found -> Objects.requireNonNullElse(accounts.get(name), found).whenApplied());
    }
    if (accounts.isComplete(known)) {
      retries.remove(name);
    } else if (clock.instant().isAfter(retries.getOrDefault(name, Instant.MIN))) {
      retries.put(name, clock.instant().plusSeconds(1));
      withImports(known);
    }
    return known.whenApplied();
  }

  private CompletionStage<ClaimedAccount> withImports(ClaimedAccount found) {
    Set<String> visited = ConcurrentHashMap.newKeySet();
    visited.add(found.name());
    return withImports(found, visited);
  }

  private CompletionStage<ClaimedAccount> withImports(ClaimedAccount found, Set<String> visited) {
    List<CompletableFuture<?>> others = new ArrayList<>();
    for (ImportClaim one : found.claims().imports()) {
      if (visited.add(one.account()) && accounts.get(one.account()) == null) {
        others.add(
            load(one.account())
                .thenCompose(other -> withImports(other, visited))
                .exceptionally(
                    missing -> {
                      LOG.warn(
                          "Can't locate account [{}] for import of [{}] by {}: {}",
                          one.account(),
                          one.subject(),
                          found.name(),
                          BadTokenException.reason(missing));
                      retryAfterOutage(one.account(), missing, 1);
                      return null;
                    })
                .toCompletableFuture());
      }
    }
    return others.isEmpty()
        ? CompletableFuture.completedStage(found)
        : CompletableFuture.allOf(others.toArray(new CompletableFuture<?>[0]))
            .thenApply(all -> found);
  }

  /**
   * Clients and streams that are connected would otherwise lack the import until the next login.
   */
  private void retryAfterOutage(String exporter, Throwable failure, int failures) {
    if (isOutage(failure) && retried.add(exporter)) {
      long seconds = Backoff.delay(1, MAX_RETRY_SECONDS, failures);
      timers.accept(() -> retry(exporter, failures), TimeUnit.SECONDS.toNanos(seconds));
    }
  }

  private void retry(String exporter, int failures) {
    retried.remove(exporter);
    if (accounts.get(exporter) == null && accounts.isNeeded(exporter)) {
      load(exporter)
          .thenCompose(this::withImports)
          .exceptionally(
              failure -> {
                LOG.debug(
                    "Account {} is not found: {}", exporter, BadTokenException.reason(failure));
                retryAfterOutage(exporter, failure, failures + 1);
                return null;
              });
    }
  }

  /** Asks the resolver for an account, whether or not it is in force. */
  CompletionStage<ClaimedAccount> load(String name) {
    if (!PublicNkey.isValid(name, PublicNkey.Kind.ACCOUNT)) { // it becomes part of an address
      return CompletableFuture.failedStage(new BadTokenException("account missing: " + name));
    }
    return once(wanted, name, () -> accounts.fetch(name, resolver));
  }

  /** Begins a search, or joins the one for the same name that is under way. */
  private static CompletionStage<ClaimedAccount> once(
      Map<String, CompletableFuture<ClaimedAccount>> underWay,
      String name,
      Supplier<CompletionStage<ClaimedAccount>> search) {
    if (underWay.size() >= MOST_WANTED) {
      return CompletableFuture.failedStage(
          new IOException("too many accounts are being looked for"));
    }
    CompletableFuture<ClaimedAccount> found = new CompletableFuture<>();
    CompletableFuture<ClaimedAccount> other = underWay.putIfAbsent(name, found);
    if (other != null) {
      return other;
    }
    search
        .get()
        .whenComplete(
            (account, failure) -> {
              underWay.remove(name, found);
              if (failure == null) {
                found.complete(account);
              } else {
                found.completeExceptionally(failure);
              }
            });
    return found;
  }
}
