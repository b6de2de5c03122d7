package io.natrium.launcher.bundle;

import io.natrium.kernel.plugin.pf4j.Declared;
import io.natrium.shared.config.ConfigParser;
import io.natrium.shared.config.ConfigSource;
import io.natrium.shared.config.ConfigSyntaxException;
import io.natrium.shared.config.section.RequiredPlugins;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** What a configuration asks of a build. Immutable. */
record ConfigurationNeeds(ConfigMap root) {

  private static final Pattern ABSENT_HERE =
      Pattern.compile(
          "(?i)no ?such ?file|does not exist|permission denied|AccessDenied|cannot (be )?read"
              + "|variable reference .* can not be found");

  /** The message of a rejection, with a way around it if the target machine might accept. */
  static String explain(Exception rejection, String plugins) {
    String message = String.valueOf(rejection.getMessage());
    return ABSENT_HERE.matcher(message).find()
        ? "%s%nIf only the target machine has that file or variable, replace --for by --plugins %s"
            .formatted(message, plugins)
        : message;
  }

  static ConfigurationNeeds read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new NoSuchFileException(file.toString());
    }
    try {
      return new ConfigurationNeeds(
          new ConfigParser(ConfigSource.system()).parseFile(file.toString()));
    } catch (ConfigSyntaxException e) {
      throw new IOException(explain(e, "ID,..."), e);
    }
  }

  /** Whether a server with this configuration would behave differently without a plugin. */
  boolean includes(PluginJar plugin, Declared declared) {
    if (RequiredPlugins.in(root).contains(plugin.id())
        || declared.keys().stream().anyMatch(key -> find(key).isPresent())) {
      return true;
    }
    if (!plugin.isShipped()) {
      return plugin.startsAlways(); // it may be an authenticator that has no keys
    }
    // These also serve keys in the blocks of others: users of accounts and links, for example.
    return switch (plugin.id()) {
      case "auth-basic" -> mentions(root, Set.of("users", "authorization", "authentication"));
      case "jetstream" -> mentions(root, Set.of("jetstream"));
      case "store-chronicle" ->
          find("jetstream.journal").orElse(root) instanceof ConfigText journal
              && journal.value().equalsIgnoreCase("chronicle");
      default -> false;
    };
  }

  /** A certificate may demand stapling by itself, which only the native engine does. */
  boolean usesNativeTls() {
    return mentions(root, Set.of("ocsp", "cert_file"));
  }

  private Optional<ConfigValue> find(String key) {
    String[] parts = key.split("\\.", 2);
    return (parts.length == 1
            ? root.find(key)
            : root.block(parts[0]).flatMap(block -> block.find(parts[1])))
        .map(ConfigMap.Entry::value);
  }

  private static boolean mentions(ConfigValue value, Set<String> keys) {
    if (value instanceof ConfigList list) {
      return list.values().stream().anyMatch(one -> mentions(one, keys));
    }
    return value instanceof ConfigMap map
        && map.entries().stream()
            .anyMatch(
                entry ->
                    keys.contains(ConfigMap.fold(entry.key())) || mentions(entry.value(), keys));
  }
}
