package io.natrium.spi.auth;

import io.natrium.spi.Stable;

/** Why a peer is refused, as far as monitoring and events tell it apart. */
@Stable
public enum Refusal {
  /** What it showed is wrong, or not allowed to connect this way. */
  CREDENTIALS,
  /** It has to come through a trusted proxy and does not. */
  PROXY_REQUIRED,
  /** It comes through a proxy that is not trusted. */
  PROXY_NOT_TRUSTED,
  /** What it showed was taken back. */
  REVOKED,
  /** Its account may be used no longer. */
  ACCOUNT_EXPIRED,
  /**
   * Its credentials could not be checked, as during an outage of a directory. The connection is
   * closed without an authorization error, so that the peer tries again, and no failed login is
   * counted. The verdict must therefore not depend on whether a secret is right.
   */
  UNAVAILABLE
}
