package io.natrium.http.login;

import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.Sessions;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Finds or makes the login of each request, so that a password is not hashed for each. Thread: any
 * loop.
 */
public final class Logins {
  /**
   * More than the login throttle holds back, and fewer than make the server stop accepting NATS
   * clients.
   */
  private static final int MAX_CHECKING = 768;

  /** Beyond this number, idle logins end early. */
  private static final int MAX_CACHED = 1024;

  private record User(String account, String name) {}

  private final Sessions sessions;
  private final IntSupplier maxRequestsPerUser;
  private final BooleanSupplier clientsNeedCertificates;

  /** Whether JetStream has paused for a reload within a time. */
  private final Predicate<Duration> hasPaused;

  private final Map<Identity, Login> cached = new ConcurrentHashMap<>();
  private final Set<Login> all = ConcurrentHashMap.newKeySet();
  private final Map<User, Integer> requests = new ConcurrentHashMap<>();
  private final AtomicInteger checking = new AtomicInteger();

  public Logins(
      Sessions sessions,
      IntSupplier maxRequestsPerUser,
      BooleanSupplier clientsNeedCertificates,
      Predicate<Duration> hasPaused) {
    this.hasPaused = hasPaused;
    this.sessions = sessions;
    this.maxRequestsPerUser = maxRequestsPerUser;
    this.clientsNeedCertificates = clientsNeedCertificates;
  }

  /** Runs a route with the rights of an identity. */
  public CompletableFuture<Void> runAs(
      Identity shown, Exchange exchange, Function<Caller, CompletableFuture<Void>> route) {
    Identity identity = clientsNeedCertificates.getAsBoolean() ? shown.needingCertificate() : shown;
    if (identity.needsSecret() && !identity.hasSecret()) {
      throw new Problem(
          401, "the server demands a client certificate, or else a password or token");
    }
    Caller caller = join(identity, exchange);
    CompletableFuture<Void> verdict = caller.login().admitted();
    return (verdict.isDone()
            ? verdict
            : verdict.whenCompleteAsync((in, failure) -> {}, exchange.loop()))
        .thenCompose(in -> run(caller, route))
        .whenComplete(
            (done, failure) -> {
              caller.close();
              if (all.size() > MAX_CACHED && caller.login().isIdle()) {
                caller.login().retire();
              }
            });
  }

  private CompletableFuture<Void> run(
      Caller caller, Function<Caller, CompletableFuture<Void>> route) {
    caller.exchange().checkNotAborted();

    User user = new User(caller.account(), caller.login().user());
    CompletableFuture<Void> served =
        requests.merge(user, 1, Integer::sum) > maxRequestsPerUser.getAsInt()
            ? CompletableFuture.failedFuture(
                new Problem(429, "the user has too many open requests (max_requests_per_user)"))
            : Stages.attempt(() -> route.apply(caller));
    return served.whenComplete(
        (done, failure) ->
            requests.computeIfPresent(user, (same, open) -> open == 1 ? null : open - 1));
  }

  private Caller join(Identity identity, Exchange exchange) {
    while (true) {
      Login known = cached.get(identity);
      if (known != null) {
        Caller caller = new Caller(known, exchange, hasPaused);
        if (known.join(caller)) {
          return caller;
        }
        cached.remove(identity, known);
        continue;
      }
      Credentials credentials = identity.credentials();
      if (checking.get() >= MAX_CHECKING) {
        throw new Problem(503, "too many logins wait to be checked");
      }
      Login login = new Login(identity, exchange.loop(), exchange.connection().peer().port());
      Caller caller = new Caller(login, exchange, hasPaused);
      if (login.join(caller) && cached.putIfAbsent(identity, login) == null) {
        all.add(login);
        checking.incrementAndGet();
        login.admitted().whenComplete((in, failure) -> checking.decrementAndGet());
        login
            .ended()
            .thenRun(
                () -> {
                  cached.remove(identity, login);
                  all.remove(login);
                });
        login.authenticate(sessions, credentials);
        return caller;
      }
    }
  }

  public int count() {
    return all.size();
  }

  /** Has the credentials of all later requests checked again. Thread: any. */
  public void retire() {
    all.forEach(Login::retire);
  }

  /** Thread: any. */
  public CompletableFuture<Void> close() {
    all.forEach(login -> login.end(CloseReason.SERVER_SHUTDOWN));
    return CompletableFuture.allOf(
        all.stream().map(Login::ended).toArray(CompletableFuture<?>[]::new));
  }
}
