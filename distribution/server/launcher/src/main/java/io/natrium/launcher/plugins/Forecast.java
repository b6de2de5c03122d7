package io.natrium.launcher.plugins;

import io.natrium.spi.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Says which plugins a change restarts and which connections it closes. Immutable.
 *
 * @param installed the manifests, which stand in where no server is asked
 * @param reported the plugins of {@code /pluginz}; empty if no server is asked
 */
record Forecast(List<PluginCatalog.Entry> installed, Optional<List<JsonObject>> reported) {

  private static final Map<String, String> CONNECTIONS =
      Map.of(
          "tcp",
          "NATS client connections",
          "websocket",
          "WebSocket connections",
          "mqtt",
          "MQTT connections",
          "http",
          "HTTP API connections",
          "monitoring",
          "monitoring connections",
          "cluster",
          "route connections",
          "gateway",
          "gateway connections",
          "leafnode",
          "leaf node connections");

  private static final Set<String> WITHOUT_CONNECTIONS =
      Set.of(
          "audit",
          "auth-basic",
          "auth-callout",
          "auth-jwt",
          "auth-oidc",
          "jetstream",
          "opentelemetry",
          "quotas",
          "schemas",
          "store-chronicle",
          "store-s3");

  /** The lines for an installation or a reload. */
  List<String> ofLoading(String id) {
    boolean isNew =
        reported.isPresent()
            ? report(id).isEmpty()
            : installed.stream().noneMatch(entry -> entry.attribute("Plugin-Id").equals(id));
    if (isNew) {
      return List.of("Loads: " + id, "Restarts: nothing", "Closes: nothing");
    }
    List<String> stopping = withDependents(id);
    return lines(stopping, "Restarts: " + listed(stopping));
  }

  /** The lines for a removal. */
  List<String> ofRemoving(String id) {
    List<String> stopping = withDependents(id);
    List<String> others = stopping.subList(1, stopping.size());
    return lines(
        stopping,
        "Stops: " + id,
        "Restarts: " + listed(others) + (others.isEmpty() ? "" : " (if able to run without it)"));
  }

  /** Whether the server has another build than the one with that SHA-256, as after a rollback. */
  boolean runsAnotherBuild(String id, String checksum) {
    return report(id).filter(plugin -> !plugin.text("sha256").equals(checksum)).isPresent();
  }

  private List<String> lines(List<String> stopping, String... first) {
    List<String> lines = new ArrayList<>(List.of(first));
    lines.add("Closes: " + listed(stopping.stream().flatMap(this::connections).toList()));
    if (reported.isEmpty()) {
      lines.add("This goes by the manifests; --monitor asks the server what it runs.");
    }
    return lines;
  }

  private List<String> withDependents(String id) {
    List<String> dependents =
        reported.isEmpty()
            ? dependentsByManifest(id)
            : report(id).map(plugin -> plugin.texts("dependents")).orElse(List.of());
    return Stream.concat(Stream.of(id), dependents.stream()).toList();
  }

  private List<String> dependentsByManifest(String id) {
    Set<String> found = new TreeSet<>(Set.of(id));
    for (int before = 0; before != found.size(); ) {
      before = found.size();
      for (PluginCatalog.Entry entry : installed) {
        if (entry.needs().stream().anyMatch(need -> found.contains(need.replace("?", "")))) {
          found.add(entry.attribute("Plugin-Id"));
        }
      }
    }
    return found.stream().filter(other -> !other.equals(id)).toList();
  }

  private Stream<String> connections(String id) {
    boolean hasConnections =
        reported.isEmpty()
            ? !WITHOUT_CONNECTIONS.contains(id)
            : report(id).filter(plugin -> plugin.flag("has_connections")).isPresent();
    String foreign = (reported.isPresent() ? "the" : "any") + " connections of " + id;
    return hasConnections ? Stream.of(CONNECTIONS.getOrDefault(id, foreign)) : Stream.empty();
  }

  private Optional<JsonObject> report(String id) {
    return reported.orElse(List.of()).stream()
        .filter(plugin -> plugin.text("id").equals(id))
        .findFirst();
  }

  private static String listed(List<String> words) {
    return words.isEmpty() ? "nothing" : String.join(", ", words);
  }
}
