package io.natrium.jetstream;

import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.ClusterGossip;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Hands over the leaders before the plugin {@code cluster} closes its routes. Thread: any. */
@NullMarked
final class RouteWatch implements ClusterGossip.Listener {

  private final Supplier<Optional<RunningJetStream>> running;
  private Registration listening = () -> {};

  RouteWatch(Supplier<Optional<RunningJetStream>> running) {
    this.running = running;
  }

  /** Listens to another run of that plugin, or to none. */
  synchronized void follow(Optional<ClusterGossip> gossip) {
    listening.close();
    listening = gossip.isPresent() ? gossip.get().listen(this) : () -> {};
  }

  @Override
  public CompletionStage<?> closing() {
    Optional<RunningJetStream> open = running.get();
    return open.isPresent() ? open.get().stepAside() : CompletableFuture.completedStage(null);
  }

  @Override
  public void joined(String serverId, JsonObject info) {
    // JetStream knows its peers from their heartbeats
  }

  @Override
  public void left(String serverId) {
    // likewise
  }
}
