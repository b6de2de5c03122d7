package io.natrium.spi.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import io.natrium.spi.transport.IoLoop;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Slows down an address from which too many logins fail, without locking out good clients that
 * share it.
 *
 * <p>Its logins wait before they are checked. Right ones wait too, or a guesser would take a
 * missing answer for a refusal. Credentials that have worked from the address never wait. Only so
 * many logins can wait; beyond that, users who have just failed are refused unchecked, and the
 * others are checked at once until too many of these have failed too. Thread: any.
 */
@Stable
public final class LoginThrottle {

  /** How long a login waits; well within the connect timeout of the official clients. */
  public static final Duration DELAY = Duration.ofMillis(500);

  private static final int MAX_WAITING_PER_ADDRESS = 128;

  /** Half of the logins that a server lets be pending, so it goes on accepting connections. */
  private static final int MAX_WAITING = 512;

  private static final int MAX_REMEMBERED = 4096;

  /**
   * One login. Its text form hides the secret.
   *
   * @param address of the peer
   * @param user who the peer claims to be
   * @param secret what it proves that with, if that is the same at each login
   */
  public record Attempt(String address, String user, String secret) {
    @Override
    public String toString() {
      return "Attempt[" + address + ']';
    }
  }

  private enum Turn {
    NOW,
    LATER,
    OVERFLOW,
    NEVER
  }

  private final FailureRate failures;

  /** Of logins that could not wait. A guesser chooses the user, which a token's check ignores. */
  private final FailureRate overflowFailures;

  // guarded by this; the sets hold digests, the oldest first
  private final Set<Long> goodCredentials = new LinkedHashSet<>();
  private final Set<Long> failedUsers = new LinkedHashSet<>();
  private final Map<String, Integer> waitingByAddress = new HashMap<>();
  private int waiting;

  /**
   * Makes one.
   *
   * @param perSecond the failed logins that one address may have, 0 for any number
   */
  public LoginThrottle(IntSupplier perSecond, LongSupplier nanoTime) {
    failures = new FailureRate(perSecond, nanoTime);
    overflowFailures = new FailureRate(perSecond, nanoTime);
  }

  /** Has a client checked when it is its turn. A login that waits is checked on the loop. */
  public CompletionStage<AuthDecision> decide(
      AuthRequest request,
      IoLoop loop,
      Function<AuthRequest, CompletionStage<AuthDecision>> check) {
    Credentials shown = request.credentials();
    int certificates = request.tls().map(tls -> tls.peerCertificates().hashCode()).orElse(0);
    Attempt attempt =
        new Attempt(
            request.peer().host(),
            certificates + "\0" + shown.nkey() + '\0' + shown.jwt() + '\0' + shown.user(),
            shown.password() + '\0' + shown.token());
    long delay = Math.min(DELAY.toMillis(), request.patience().toMillis() / 2);
    return run(
        attempt,
        task -> loop.schedule(task, delay, TimeUnit.MILLISECONDS),
        () -> check.apply(request),
        verdict -> verdict instanceof AuthDecision.Admit,
        new AuthDecision.Deny("too many failed logins from this address"));
  }

  /**
   * Has a login checked when it is its turn.
   *
   * @param delayed runs a task after {@link #DELAY}
   * @param check tells whether the login is right
   */
  public CompletionStage<Boolean> admits(
      Attempt attempt, Executor delayed, Supplier<CompletionStage<Boolean>> check) {
    return run(attempt, delayed, check, right -> right, false);
  }

  private <T> CompletionStage<T> run(
      Attempt attempt,
      Executor delayed,
      Supplier<CompletionStage<T>> check,
      Predicate<T> isAdmitted,
      T refusal) {
    String address = attempt.address();
    String network = FailureRate.network(address);
    long user = digest(network + '\0' + attempt.user());
    long credentials = digest(user + "\0" + attempt.secret());
    Turn turn = failures.isExceeded(address) ? turn(network, user, credentials) : Turn.NOW;
    if (turn == Turn.NEVER || turn == Turn.OVERFLOW && overflowFailures.isExceeded(address)) {
      return CompletableFuture.completedFuture(refusal);
    }
    CompletionStage<T> checked =
        turn != Turn.LATER
            ? check.get()
            : CompletableFuture.runAsync(() -> endWait(network), delayed)
                .thenCompose(waited -> check.get());
    return checked.thenApply(
        verdict -> {
          if (isAdmitted.test(verdict)) {
            remember(goodCredentials, credentials);
          } else {
            failures.add(address);
            if (turn == Turn.OVERFLOW) {
              overflowFailures.add(address);
            }
            remember(failedUsers, user);
          }
          return verdict;
        });
  }

  private synchronized Turn turn(String network, long user, long credentials) {
    if (goodCredentials.contains(credentials)) {
      return Turn.NOW;
    }
    if (waiting >= MAX_WAITING
        || waitingByAddress.getOrDefault(network, 0) >= MAX_WAITING_PER_ADDRESS) {
      return failedUsers.contains(user) ? Turn.NEVER : Turn.OVERFLOW;
    }
    waiting++;
    waitingByAddress.merge(network, 1, Integer::sum);
    return Turn.LATER;
  }

  private synchronized void endWait(String network) {
    waiting--;
    waitingByAddress.computeIfPresent(network, (any, count) -> count == 1 ? null : count - 1);
  }

  private synchronized void remember(Set<Long> recent, long digest) {
    recent.remove(digest);
    recent.add(digest);
    if (recent.size() > MAX_REMEMBERED) {
      recent.remove(recent.iterator().next());
    }
  }

  private static long digest(String text) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)))
          .getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
