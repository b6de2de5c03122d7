package io.natrium.shared.config.section;

import io.natrium.spi.config.ConfigMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The top-level keys of nats-server that plugins read, and those within blocks that have an owner
 * of their own, by plugin, so that a missing plugin is told from a misspelt key. Immutable.
 */
public final class KnownKeys {

  /** The owner of keys that the kernel reads itself. */
  static final String KERNEL = "kernel";

  private static final Map<String, String> OWNERS = owners();

  private KnownKeys() {}

  /** The plugin that would own a key; empty for an unknown one. */
  public static Optional<String> ownerOf(String key) {
    return Optional.ofNullable(OWNERS.get(ConfigMap.fold(key)));
  }

  /** Whether keys within a block have an owner of their own. */
  public static boolean isShared(String key) {
    String within = ConfigMap.fold(key) + '.';
    return OWNERS.keySet().stream().anyMatch(known -> known.startsWith(within));
  }

  private static Map<String, String> owners() {
    Map<String, String> owners = new LinkedHashMap<>();
    own(owners, "tcp", "ocsp ocsp_cache event_loops");
    own(owners, "auth-basic", "authorization no_auth_user proxies");
    own(owners, "auth-callout", "authorization.auth_callout authorization.auth_hook");
    own(
        owners,
        "auth-jwt",
        "operator operators roots root root_operators root_operator trusted trusted_keys resolver"
            + " account_resolver accounts_resolver resolver_tls resolver_preload"
            + " resolver_pinned_accounts default_sentinel");
    own(
        owners,
        "monitoring",
        "http https http_port monitor_port https_port http_base_path monitoring prof_port"
            + " prof_block_rate");
    own(owners, "jetstream", "jetstream");
    own(owners, "cluster", "cluster");
    own(owners, "gateway", "gateway");
    own(owners, "leafnode", "leafnodes leaf default_js_domain");
    own(owners, "websocket", "websocket ws");
    own(owners, "mqtt", "mqtt");
    own(owners, "http", "http_api");
    return Map.copyOf(owners);
  }

  private static void own(Map<String, String> owners, String owner, String keys) {
    for (String key : keys.split(" ")) {
      owners.put(key, owner);
    }
  }
}
