package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * The block {@code feature_flags}. Offered by the kernel as a service. Thread: any.
 *
 * <p>A flag that the block lacks is not set. Which flags the server itself reads is no part of this
 * contract. Stable since SPI 1.3.
 */
@Stable
@DoNotImplement
public interface FeatureFlags {

  /** Whether the configuration sets a flag to true. A reload may change that. */
  boolean isSet(String flag);
}
