package io.natrium.spi.auth;

import io.natrium.spi.Stable;

/**
 * Compares passwords with what the configuration holds, in clear or as a bcrypt hash. Offered as a
 * service by whoever knows the hashes, for plugins whose peers log in without an account.
 *
 * <p>The service is absent while its plugin reloads. Never compare a hash as clear text in its
 * place. Stable since SPI 1.3.
 */
@Stable
@FunctionalInterface
public interface PasswordCheck {

  /**
   * Whether the password is right. Thread: any but a loop, since a hash takes long.
   *
   * @param configured a password or its bcrypt hash
   * @param shown what the peer has sent, in clear
   */
  boolean matches(String configured, String shown);
}
