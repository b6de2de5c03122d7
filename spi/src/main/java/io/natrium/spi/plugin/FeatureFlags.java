package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Preview;

/** The block {@code feature_flags} (CONF-27). Offered by the kernel as a service. Thread: any. */
@Preview
@DoNotImplement
public interface FeatureFlags {

  /** Whether the configuration sets a flag to true. A reload may change that. */
  boolean isSet(String flag);
}
