package io.natrium.spi.account;

import io.natrium.spi.Preview;
import java.util.List;

/**
 * All users of the configuration file: those of {@code authorization} and those in accounts. A
 * service of the plugin that checks their credentials. Thread: any.
 */
@Preview
public interface UserDirectory {
  /** The users in force; the same list while the configuration is the same. */
  List<UserSpec> users();
}
