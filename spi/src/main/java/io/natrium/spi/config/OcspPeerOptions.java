package io.natrium.spi.config;

import io.natrium.spi.Stable;
import java.time.Duration;

/**
 * How the certificate of a peer is checked for revocation with OCSP. Immutable.
 *
 * @param verify true checks
 * @param caTimeout how long a responder may take
 * @param allowedClockSkew how far the responder's clock may be off
 * @param ttlWithoutNextUpdate how long an answer holds that names no next update
 * @param warnOnly true logs and never refuses
 * @param unknownIsGood true takes the status unknown for good
 * @param allowWhenCaUnreachable true accepts when no answer can be had
 */
@Stable
public record OcspPeerOptions(
    boolean verify,
    Duration caTimeout,
    Duration allowedClockSkew,
    Duration ttlWithoutNextUpdate,
    boolean warnOnly,
    boolean unknownIsGood,
    boolean allowWhenCaUnreachable) {
  /** No checks; the other values are those of a block that does not name them. */
  public static final OcspPeerOptions NONE =
      new OcspPeerOptions(
          false,
          Duration.ofSeconds(2),
          Duration.ofSeconds(30),
          Duration.ofHours(1),
          false,
          false,
          false);
}
