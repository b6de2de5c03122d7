package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.link.config.LinkAccess;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.auth.LoginThrottle;
import io.natrium.spi.auth.LoginThrottle.Result;
import io.natrium.spi.auth.PasswordCheck;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.TlsInfo;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which servers may open routes or gateways: by what their certificate says, where the
 * block {@code tls} asks for that, or by user and password. Thread: any.
 */
public final class LinkLogin {

  /**
   * What the configuration demands.
   *
   * @param known the configured URLs of other servers
   */
  public record Terms(LinkAccess access, Optional<TlsOptions> tls, List<LinkUrl> known) {}

  private static final Logger LOG = LoggerFactory.getLogger(LinkLogin.class);

  /** Comparisons with a hash that may wait. Strangers could ask for any number of them. */
  static final int MOST_WAITING = 32;

  private record Match(String hash, String password) {}

  private final Semaphore places = new Semaphore(MOST_WAITING);
  private final Supplier<Optional<PasswordCheck>> hashes;
  private final Executor executor;
  private final LoginThrottle throttle;

  /** Spares further connections the comparison, so that they get in while strangers wait. */
  private volatile Match last = new Match("", "");

  /**
   * Makes one.
   *
   * @param hashes compares hashed passwords, empty while nobody can
   * @param executor for comparisons that take long
   */
  public LinkLogin(Supplier<Optional<PasswordCheck>> hashes, Executor executor) {
    this(hashes, executor, () -> 0);
  }

  /** The same with a limit of failed logins per second and address, 0 for none. */
  public LinkLogin(
      Supplier<Optional<PasswordCheck>> hashes,
      Executor executor,
      IntSupplier failedLoginRateLimit) {
    this.throttle = new LoginThrottle(failedLoginRateLimit, System::nanoTime);
    this.hashes = hashes;
    this.executor = executor;
  }

  /** Judges the server on a channel, after a delay if too many logins from its address fail. */
  public void judgeInTurn(
      Terms now, String user, String password, StreamChannel channel, Consumer<Result> then) {
    Optional<TlsInfo> tls = channel.tls();
    int certificates = tls.map(shown -> shown.peerCertificates().hashCode()).orElse(0);
    throttle
        .check(
            new LoginThrottle.Attempt(channel.peer().host(), certificates + " " + user, password),
            task ->
                channel
                    .loop()
                    .schedule(task, LoginThrottle.DELAY.toMillis(), TimeUnit.MILLISECONDS),
            () -> {
              CompletableFuture<Result> verdict = new CompletableFuture<>();
              judge(now, user, password, tls, verdict::complete);
              return verdict;
            })
        .whenComplete(
            (result, failure) -> {
              if (failure != null) {
                LOG.error("The login of a server could not be checked", failure);
              }
              then.accept(failure == null ? result : Result.UNCHECKED);
            });
  }

  /** Tells {@code then}, on any thread, whether a server may come in. */
  public void judge(
      Terms now, String user, String password, Optional<TlsInfo> tls, Consumer<Result> then) {
    LinkAccess access = now.access();
    boolean byCertificate =
        now.tls().filter(rule -> rule.verifyAndMap() || rule.checkKnownUrls()).isPresent();
    if (byCertificate) {
      then.accept(
          rightIf(tls.filter(shown -> isKnown(CertificateNames.of(shown), now)).isPresent()));
    } else if (access.user().isEmpty()) {
      then.accept(Result.RIGHT);
    } else if (!equal(access.user(), user)) {
      then.accept(Result.WRONG);
    } else if (!access.isHashed()) {
      then.accept(rightIf(equal(access.password(), password)));
    } else {
      compare(access.password(), password, then);
    }
  }

  private static Result rightIf(boolean matches) {
    return matches ? Result.RIGHT : Result.WRONG;
  }

  private static boolean isKnown(CertificateNames names, Terms now) {
    TlsOptions rule = now.tls().orElseThrow();
    return (rule.checkKnownUrls()
            && now.known().stream().map(LinkUrl::host).anyMatch(names::includesHost))
        || (rule.verifyAndMap() && names.includesUser(now.access().user()));
  }

  private void compare(String hash, String password, Consumer<Result> then) {
    Optional<PasswordCheck> check = hashes.get();
    if (check.isEmpty()) {
      LOG.error("The password for other servers is a hash, which needs the plugin auth-basic");
      then.accept(Result.UNCHECKED);
      return;
    }
    if (hasMatched(hash, password)) {
      then.accept(Result.RIGHT);
    } else if (!places.tryAcquire()) {
      then.accept(Result.UNCHECKED);
    } else {
      try {
        executor.execute(() -> then.accept(rightIf(matches(check.get(), hash, password))));
      } catch (RejectedExecutionException stopped) {
        places.release();
        then.accept(Result.UNCHECKED);
      }
    }
  }

  private boolean hasMatched(String hash, String password) {
    Match known = last;
    return known.hash().equals(hash) && equal(password, known.password());
  }

  private boolean matches(PasswordCheck check, String hash, String password) {
    places.release();
    boolean matches = hasMatched(hash, password) || check.matches(hash, password);
    if (matches) {
      last = new Match(hash, password);
    }
    return matches;
  }

  private static boolean equal(String one, String other) {
    return MessageDigest.isEqual(one.getBytes(UTF_8), other.getBytes(UTF_8));
  }
}
