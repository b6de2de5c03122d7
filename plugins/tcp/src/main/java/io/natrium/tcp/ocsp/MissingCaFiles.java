package io.natrium.tcp.ocsp;

import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.TlsOptions;
import java.util.Set;

/** Finds the listeners that verify certificates without a {@code ca_file}. Thread: any. */
final class MissingCaFiles {

  /** Their peers always show a certificate. */
  private static final Set<String> MUTUAL = Set.of("cluster", "gateway");

  private MissingCaFiles() {}

  /** Names each in a test of the configuration. Lists hold outgoing links, and are skipped. */
  static void report(ConfigMap root, Problems problems) {
    report(root, false, problems);
  }

  private static void report(ConfigMap block, boolean isMutual, Problems problems) {
    for (ConfigMap.Entry entry : block.entries()) {
      String key = ConfigMap.fold(entry.key());
      if (key.equals("tls")) {
        TlsOptions tls = TlsOptions.read(entry, new Problems(), false);
        if ((isMutual ? tls.mutual() : tls).trustsNoClient()) {
          problems.advice(
              entry.keyPosition(),
              "Safer than nats-server: without a ca_file, this listener trusts no peer's certificate. Set ca_file to the CA that signs them");
        }
      } else if (entry.value() instanceof ConfigMap inner) {
        report(inner, MUTUAL.contains(key), problems);
      }
    }
  }
}
