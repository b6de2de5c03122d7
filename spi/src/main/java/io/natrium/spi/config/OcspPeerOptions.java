package io.natrium.spi.config;

import io.natrium.spi.Stable;
import io.natrium.spi.compat.Spi01;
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

  /**
   * @deprecated SPI 0.1; use {@link #NONE}.
   */
  @Deprecated
  public static OcspPeerOptions defaults() {
    return NONE;
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public OcspPeerOptions withVerify(boolean verify) {
    return Spi01.with(this, "verify", verify);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public OcspPeerOptions withCaTimeout(Duration caTimeout) {
    return Spi01.with(this, "caTimeout", caTimeout);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public OcspPeerOptions withAllowedClockSkew(Duration allowedClockSkew) {
    return Spi01.with(this, "allowedClockSkew", allowedClockSkew);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public OcspPeerOptions withTtlWithoutNextUpdate(Duration ttlWithoutNextUpdate) {
    return Spi01.with(this, "ttlWithoutNextUpdate", ttlWithoutNextUpdate);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public OcspPeerOptions withWarnOnly(boolean warnOnly) {
    return Spi01.with(this, "warnOnly", warnOnly);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public OcspPeerOptions withUnknownIsGood(boolean unknownIsGood) {
    return Spi01.with(this, "unknownIsGood", unknownIsGood);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public OcspPeerOptions withAllowWhenCaUnreachable(boolean allowWhenCaUnreachable) {
    return Spi01.with(this, "allowWhenCaUnreachable", allowWhenCaUnreachable);
  }
}
