package io.natrium.spi.account;

import io.natrium.spi.Stable;
import java.util.List;

/**
 * All users of the configuration file: those of {@code authorization} and those in accounts. A
 * service of the plugin that checks their credentials. Thread: any.
 *
 * <p>Users that come from JWTs, callouts or other authenticators are not listed. The entries hold
 * credentials, so do not log them. Stable since SPI 1.3.
 */
@Stable
public interface UserDirectory {
  /** The users in force; the same list while the configuration is the same. Do not change it. */
  List<UserSpec> users();
}
