package io.natrium.kernel.auth;

import io.natrium.spi.auth.Authenticator;

/** An authenticator that is known by a name, by which it is recognised when it comes back. */
public interface OwnedAuthenticator extends Authenticator {

  /** The plugin, with the same name before and after a reload. */
  String owner();

  /**
   * The same object for all that one start of the plugin registers. It holds none of its classes.
   */
  default Object run() {
    return owner();
  }

  /** Whose code it is. */
  default Origin origin() {
    return Origin.THIRD_PARTY;
  }

  /** Why its build cannot check some logins; empty if nothing is known to be wrong. */
  default String fault() {
    return "";
  }
}
