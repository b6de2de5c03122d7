package io.natrium.shared.config;

import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The access restrictions in an entry of the configuration, which a repetition of its key must not
 * drop. Thread: any.
 */
final class Restrictions {

  private Restrictions() {}

  /** Describes a restriction that the former entry has and its replacement lacks. */
  static Optional<String> dropped(ConfigMap.Entry former, ConfigMap.Entry replacement) {
    Set<String> dropped = of(former);
    dropped.removeAll(of(replacement));
    return dropped.stream().findFirst();
  }

  private static Set<String> of(ConfigMap.Entry entry) {
    Set<String> found = new LinkedHashSet<>();
    collect(entry, "", found);
    return found;
  }

  private static void collect(ConfigMap.Entry entry, String direction, Set<String> found) {
    String key = ConfigMap.fold(entry.key());
    String inner =
        switch (key) {
          case "pub", "publish", "import" -> " for publish";
          case "sub", "subscribe", "export" -> " for subscribe";
          default -> "";
        };
    if (entry.value() instanceof ConfigMap block && !key.equals("auth_callout")) {
      block.entries().forEach(each -> collect(each, inner, found));
      return;
    }
    switch (key) {
      case "user", "username", "users", "token", "nkey", "auth_callout" -> found.add("the login");
      case "verify", "verify_and_map" -> found.add("the check of certificates");
      case "pinned_certs", "allowed_connection_types", "proxy_required" -> found.add(key);
      case "allow", "pub", "publish", "import", "sub", "subscribe", "export" ->
          found.add("the allow list" + (key.equals("allow") ? direction : inner));
      case "deny", "deny_imports", "deny_import", "deny_exports", "deny_export" -> {
        ConfigValue value = entry.value();
        for (ConfigValue rule : value instanceof ConfigList list ? list.values() : List.of(value)) {
          if (rule instanceof ConfigText subject) {
            found.add("the deny rule " + subject.value() + direction);
          }
        }
      }
      default -> {}
    }
  }
}
