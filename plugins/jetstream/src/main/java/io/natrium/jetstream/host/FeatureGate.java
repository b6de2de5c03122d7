package io.natrium.jetstream.host;

import io.natrium.jetstream.config.Feature;

/** Tells whether all replicas of a stream support a feature. Thread: any. */
@FunctionalInterface
public interface FeatureGate {
  boolean allows(String account, String stream, Feature feature);
}
