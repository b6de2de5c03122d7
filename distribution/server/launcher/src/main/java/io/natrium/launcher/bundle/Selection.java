package io.natrium.launcher.bundle;

import io.natrium.kernel.plugin.source.PluginManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What goes into a bundle. Immutable.
 *
 * @param plugins those that were asked for and those that they require, by id
 * @param nativeTls whether the jar of tcp keeps BoringSSL
 */
record Selection(List<PluginJar> plugins, boolean nativeTls) {

  static Selection of(Installation installation, BundleOptions options, Path scratch)
      throws IOException {
    Deque<PluginJar> wanted = new ArrayDeque<>(installation.take(options.plugins()));
    installation.find("tcp").ifPresent(wanted::add); // no server starts without its client port
    // MQTT needs JetStream unless another server has it, which only a configuration can tell.
    if (options.plugins().contains("mqtt") && options.configuration().isEmpty()) {
      installation.find("jetstream").ifPresent(wanted::add);
    }
    if (options.isWhole()) {
      wanted.addAll(installation.plugins());
    }
    boolean nativeTls = options.nativeTls() || options.isWhole();
    try (Declarations declarations = new Declarations(installation, scratch)) {
      if (options.configuration().isPresent()) {
        ConfigurationNeeds needs = ConfigurationNeeds.read(options.configuration().get());
        nativeTls |= needs.usesNativeTls();
        for (PluginJar plugin : installation.plugins()) {
          if (needs.includes(plugin, declarations.of(plugin))) {
            wanted.add(plugin);
          }
        }
      }
      return new Selection(withRequired(wanted, installation, declarations), nativeTls);
    }
  }

  private static List<PluginJar> withRequired(
      Deque<PluginJar> wanted, Installation installation, Declarations declarations)
      throws IOException {
    Map<String, PluginJar> chosen = new TreeMap<>();
    while (!wanted.isEmpty()) {
      PluginJar plugin = wanted.remove();
      if (chosen.put(plugin.id(), plugin) != null) {
        continue;
      }
      for (PluginManifest.Dependency dependency : plugin.dependencies()) {
        if (!dependency.optional()) {
          installation.find(dependency.id()).ifPresent(wanted::add);
        }
      }
      for (String service : declarations.of(plugin).uses()) {
        // Prefers a provider that is in the bundle anyway. The kernel's services have none.
        List<PluginJar> candidates = new ArrayList<>(chosen.values());
        candidates.addAll(wanted);
        candidates.addAll(installation.plugins());
        if (!service.endsWith("?")) {
          provider(service, candidates, declarations).ifPresent(wanted::add);
        }
      }
    }
    return List.copyOf(chosen.values());
  }

  private static Optional<PluginJar> provider(
      String service, List<PluginJar> candidates, Declarations declarations) throws IOException {
    for (PluginJar candidate : candidates) {
      if (declarations.of(candidate).provides().contains(service)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /** The plugins as {@code --plugins} takes them. */
  String ids() {
    return plugins.stream().map(PluginJar::id).collect(Collectors.joining(","));
  }
}
