package io.natrium.spi.auth;

import io.natrium.spi.Stable;

/** What authentication came to, told to a protocol. */
@Stable
public enum AuthOutcome {
  /** The peer is in. */
  ADMITTED,
  /** The peer was refused; the kernel closes it. */
  REFUSED,
  /**
   * The credentials could not be checked, or not within the authentication timeout. The kernel
   * closes the peer, which may try again.
   */
  TIMED_OUT
}
