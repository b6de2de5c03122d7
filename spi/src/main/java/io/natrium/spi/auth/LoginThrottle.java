package io.natrium.spi.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import io.natrium.spi.auth.LoginQueue.Turn;
import io.natrium.spi.transport.IoLoop;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Slows down an address from which too many logins fail, without locking out good clients that
 * share it.
 *
 * <p>Only credentials that have not failed before count as a guess. The logins of an address with
 * too many guesses wait before they are checked. Right ones wait too, or a guesser would take a
 * missing answer for a refusal. Credentials that fail again, such as an old password or an expired
 * token, have a limit and a queue of their own, so they delay nobody else. Credentials that have
 * worked from the address never wait.
 *
 * <p>It keeps a bounded number of salted digests, and no credentials. Thread: any.
 */
@Stable
public final class LoginThrottle {

  /** How long a login waits; well within the connect timeout of the official clients. */
  public static final Duration DELAY = Duration.ofMillis(500);

  /** Half of the logins that a server lets be pending, so it goes on accepting connections. */
  private static final int MAX_WAITING_GUESSES = 512;

  private static final int MAX_WAITING_REPEATS = 128;
  private static final int MAX_GOOD = 4096;
  private static final int MAX_FAILED = 16_384;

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

  /** What the check of a login has found. */
  public enum Result {
    RIGHT,
    WRONG,
    /** Nothing is known of the credentials, and the peer should try again. */
    UNCHECKED
  }

  /** Made at the first login, since a SecureRandom would delay the start of the server. */
  private static final class Salt {
    static final long VALUE = new SecureRandom().nextLong();
  }

  private final LoginQueue guesses;
  private final LoginQueue repeats;

  // guarded by this; digests, the oldest first
  private final Set<Long> goodCredentials = new LinkedHashSet<>();
  private final Set<Long> failedCredentials = new LinkedHashSet<>();

  /**
   * Makes one.
   *
   * @param perSecond the failed logins that one address may have, 0 for any number
   */
  public LoginThrottle(IntSupplier perSecond, LongSupplier nanoTime) {
    guesses = new LoginQueue(MAX_WAITING_GUESSES, perSecond, nanoTime);
    repeats = new LoginQueue(MAX_WAITING_REPEATS, perSecond, nanoTime);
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
        LoginThrottle::resultOf,
        new AuthDecision.Deny("too many failed logins from this address", Refusal.UNAVAILABLE));
  }

  private static Result resultOf(AuthDecision verdict) {
    if (verdict instanceof AuthDecision.Deny deny && deny.cause() == Refusal.UNAVAILABLE) {
      return Result.UNCHECKED;
    }
    return verdict instanceof AuthDecision.Admit ? Result.RIGHT : Result.WRONG;
  }

  /**
   * Has a login checked when it is its turn.
   *
   * @param delayed runs a task after {@link #DELAY}
   * @param check tells whether the login is right
   */
  public CompletionStage<Result> check(
      Attempt attempt, Executor delayed, Supplier<CompletionStage<Result>> check) {
    return run(attempt, delayed, check, result -> result, Result.UNCHECKED);
  }

  /** As {@link #check}, but false also for a login that is not checked. */
  public CompletionStage<Boolean> admits(
      Attempt attempt, Executor delayed, Supplier<CompletionStage<Boolean>> check) {
    return run(attempt, delayed, check, right -> right ? Result.RIGHT : Result.WRONG, false);
  }

  private <T> CompletionStage<T> run(
      Attempt attempt,
      Executor delayed,
      Supplier<CompletionStage<T>> check,
      Function<T, Result> resultOf,
      T unchecked) {
    String network = FailureRate.network(attempt.address());
    String user = Long.toHexString(digest(Salt.VALUE + "\0" + network + '\0' + attempt.user()));
    long credentials = digest(user + '\0' + attempt.secret());
    LoginQueue queue = has(failedCredentials, credentials) ? repeats : guesses;
    Turn turn = has(goodCredentials, credentials) ? Turn.NOW : queue.turn(network, user);
    if (turn == Turn.NEVER) {
      return CompletableFuture.completedFuture(unchecked);
    }
    CompletionStage<T> checked =
        turn != Turn.LATER
            ? check.get()
            : CompletableFuture.runAsync(() -> queue.endWait(network), delayed)
                .thenCompose(waited -> check.get());
    return checked.thenApply(
        verdict -> {
          Result result = resultOf.apply(verdict);
          if (result == Result.RIGHT) {
            remember(goodCredentials, MAX_GOOD, credentials);
          } else if (result == Result.WRONG) {
            boolean isNew = remember(failedCredentials, MAX_FAILED, credentials);
            (isNew ? guesses : repeats).failed(network, user, turn);
          }
          return verdict;
        });
  }

  private synchronized boolean has(Set<Long> recent, long digest) {
    return recent.contains(digest);
  }

  /** Returns whether the digest is new. */
  private synchronized boolean remember(Set<Long> recent, int max, long digest) {
    boolean isNew = !recent.remove(digest);
    recent.add(digest);
    if (recent.size() > max) {
      recent.remove(recent.iterator().next());
    }
    return isNew;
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
