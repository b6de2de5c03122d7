package io.natrium.kernel.auth;

import io.natrium.spi.auth.Authenticator;

/** An authenticator that is known by a name, by which it is recognised when it comes back. */
public interface OwnedAuthenticator extends Authenticator {

  /** The plugin, with the same name before and after a reload. */
  String owner();

  /** Whose code it is. */
  default Origin origin() {
    return Origin.THIRD_PARTY;
  }

  /** Why its build cannot check some logins; empty if nothing is known to be wrong. */
  default String fault() {
    return "";
  }
}
