package io.natrium.kernel.options;

import io.natrium.spi.compat.Spi01;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Switches of single features. Immutable.
 *
 * @param noHeaderSupport true refuses message headers
 * @param disableSublistCache true matches subjects without a cache
 * @param noFastProducerStall true drops instead of holding back fast publishers
 * @param proxyProtocol true expects the PROXY protocol on client connections
 * @param featureFlags opt-ins and opt-outs as written
 */
public record FeatureOptions(
    boolean noHeaderSupport,
    boolean disableSublistCache,
    boolean noFastProducerStall,
    boolean proxyProtocol,
    Map<String, Boolean> featureFlags) {

  public FeatureOptions {
    featureFlags = Collections.unmodifiableMap(new LinkedHashMap<>(featureFlags));
  }

  /** What a server without configuration uses. */
  public static FeatureOptions defaults() {
    return new FeatureOptions(false, false, false, false, Map.of());
  }

  @Deprecated
  public FeatureOptions withNoHeaderSupport(boolean noHeaderSupport) {
    return Spi01.with(this, "noHeaderSupport", noHeaderSupport);
  }

  @Deprecated
  public FeatureOptions withDisableSublistCache(boolean disableSublistCache) {
    return Spi01.with(this, "disableSublistCache", disableSublistCache);
  }

  @Deprecated
  public FeatureOptions withNoFastProducerStall(boolean noFastProducerStall) {
    return Spi01.with(this, "noFastProducerStall", noFastProducerStall);
  }

  @Deprecated
  public FeatureOptions withProxyProtocol(boolean proxyProtocol) {
    return Spi01.with(this, "proxyProtocol", proxyProtocol);
  }

  @Deprecated
  public FeatureOptions withFeatureFlags(Map<String, Boolean> featureFlags) {
    return Spi01.with(this, "featureFlags", featureFlags);
  }
}
