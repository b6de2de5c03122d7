package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.Version;
import io.natrium.spi.compat.Spi01;
import java.util.List;
import java.util.Set;

/**
 * The versions for which this server stands in, so that a jar that loaded once goes on loading.
 * Pure.
 */
final class ReleasedVersions {

  /** Every version of the SPI, the newest first. */
  static final List<String> SPI =
      List.of(Version.SPI, "1.4.0", "1.3.0", "1.2.0", "1.1.0", "1.0.0", Spi01.VERSION);

  /** Natrium's plugins that had the version 0.1.0-SNAPSHOT, as all did up to release 0.3.0. */
  private static final Set<String> UNNUMBERED_PLUGINS =
      Set.of(
          "auth-basic",
          "auth-callout",
          "auth-jwt",
          "auth-oidc",
          "cluster",
          "gateway",
          "jetstream",
          "leafnode",
          "monitoring",
          "mqtt",
          "opentelemetry",
          "quotas",
          "store-chronicle",
          "store-s3",
          "tcp",
          "websocket");

  private ReleasedVersions() {}

  static List<String> spiUpTo(String version) {
    return SPI.subList(SPI.indexOf(version), SPI.size());
  }

  /** The versions that an installed plugin satisfies as a dependency. */
  static List<String> ofPlugin(String id, String installed) {
    return UNNUMBERED_PLUGINS.contains(id)
        ? List.of(installed, "0.1.0", "0.1.0-SNAPSHOT")
        : List.of(installed);
  }
}
