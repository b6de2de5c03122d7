package io.natrium.spi.account;

import io.natrium.spi.Stable;
import io.natrium.spi.auth.Authenticator;
import java.util.List;

/**
 * Checks the users that a listener has in place of the server's: passwords, bcrypt hashes, nkeys,
 * certificates and trusted proxies. The plugin {@code auth-basic} offers it as a service. Thread:
 * any.
 *
 * <p>The service is absent while its plugin reloads. Drop its authenticators when it goes, and
 * admit nobody in their place. Stable since SPI 1.3.
 */
@Stable
@FunctionalInterface
public interface UserCheck {

  /**
   * An authenticator that admits these users, one at least, and nobody else. It is not registered:
   * the caller asks it, and must treat every decision but a grant as a refusal.
   */
  Authenticator of(List<UserSpec> users);
}
