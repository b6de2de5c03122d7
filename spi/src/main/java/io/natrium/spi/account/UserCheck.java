package io.natrium.spi.account;

import io.natrium.spi.Preview;
import io.natrium.spi.auth.Authenticator;
import java.util.List;

/**
 * Checks the users that a listener has in place of the server's: passwords, bcrypt hashes, nkeys,
 * certificates and trusted proxies. The plugin {@code auth-basic} offers it as a service. Thread:
 * any.
 */
@Preview
@FunctionalInterface
public interface UserCheck {

  /**
   * An authenticator that admits these users, one at least, and nobody else. The caller asks it.
   */
  Authenticator of(List<UserSpec> users);
}
