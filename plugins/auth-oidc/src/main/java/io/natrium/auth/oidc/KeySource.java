package io.natrium.auth.oidc;

import io.natrium.shared.http.ProxyOption;
import java.time.Duration;

/**
 * Where the keys of an issuer come from. Immutable.
 *
 * @param location a URL, or the path of a file
 * @param caFile authorities in place of Java's, empty for none
 * @param bearerTokenFile what the server shows to the provider, empty for nothing
 * @param timeout for a whole fetch
 * @param refreshInterval between two fetches that no token has asked for
 * @param minRefreshInterval between two fetches that tokens ask for
 */
record KeySource(
    String issuer,
    Kind kind,
    String location,
    String caFile,
    ProxyOption proxy,
    String bearerTokenFile,
    Duration timeout,
    Duration refreshInterval,
    Duration minRefreshInterval) {

  enum Kind {
    DISCOVERY,
    JWKS,
    FILE
  }

  /** Whether another source names the same keys, trusted in the same way. */
  boolean isAt(KeySource other) {
    return kind == other.kind && location.equals(other.location) && caFile.equals(other.caFile);
  }
}
