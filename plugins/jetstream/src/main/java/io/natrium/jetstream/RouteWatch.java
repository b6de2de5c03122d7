package io.natrium.jetstream;

import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.ClusterGossip;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Knows the servers that routes lead to, and hands over the leaders before the plugin {@code
 * cluster} closes the routes. Thread: any.
 */
@NullMarked
final class RouteWatch implements ClusterGossip.Listener {

  private final Supplier<Optional<RunningJetStream>> running;
  private final Map<String, String> connected = new ConcurrentHashMap<>();
  private volatile Optional<ClusterGossip> followed = Optional.empty();
  private Registration listening = () -> {};

  RouteWatch(Supplier<Optional<RunningJetStream>> running) {
    this.running = running;
  }

  /** Listens to another run of that plugin, or to none. */
  synchronized void follow(Optional<ClusterGossip> gossip) {
    listening.close();
    followed = Optional.empty();
    connected.clear();
    listening = gossip.isPresent() ? gossip.get().listen(this) : () -> {};
    followed = gossip;
  }

  /** The configured and the connected servers; empty while that plugin is not running. */
  Optional<List<String>> servers() {
    return followed.map(
        gossip ->
            Stream.concat(gossip.configuredServers().stream(), connected.values().stream())
                .distinct()
                .toList());
  }

  @Override
  public CompletionStage<?> closing() {
    Optional<RunningJetStream> open = running.get();
    return open.isPresent() ? open.get().stepAside() : CompletableFuture.completedStage(null);
  }

  @Override
  public void joined(String serverId, JsonObject info) {
    String name = info.text("server_name", serverId);
    connected.put(serverId, name);
    running.get().ifPresent(open -> open.onRouteChanged(name, true));
  }

  @Override
  public void left(String serverId) {
    String name = connected.remove(serverId);
    if (name != null && !connected.containsValue(name)) { // its next start may have joined already
      running.get().ifPresent(open -> open.onRouteChanged(name, false));
    }
  }
}
