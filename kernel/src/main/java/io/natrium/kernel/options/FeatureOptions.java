package io.natrium.kernel.options;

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
}
