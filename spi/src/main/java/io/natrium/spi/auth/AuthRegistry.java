package io.natrium.spi.auth;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import java.util.function.Predicate;

/** The authenticators of the server. Thread: any. */
@Stable
@DoNotImplement
public interface AuthRegistry {

  /** Adds an authenticator. Connections that are waiting for a verdict are asked of it too. */
  Registration register(Authenticator authenticator);

  /** Whether a client of the client port may get in without credentials at present. */
  default boolean admitsAnonymous() {
    return false;
  }

  /** {@code failed_login_rate_limit}: per second and address, 0 for no limit. */
  default int failedLoginRateLimit() {
    return 0;
  }

  /**
   * Authenticates connected clients and leaf nodes again, because what an authenticator knows of
   * them has changed. It does not wait for the verdicts. Logins in flight are decided again.
   *
   * @param which selects connections by their login; runs on the caller's thread, and is not kept
   */
  default void reauthenticate(Predicate<AuthRequest> which) {}
}
