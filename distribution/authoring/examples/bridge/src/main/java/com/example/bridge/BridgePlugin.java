package com.example.bridge;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Joins servers in a full mesh, with a protocol of its own. Thread: the plugin's control thread.
 */
public final class BridgePlugin implements ServerPlugin {
  private @Nullable ConfigHandle<BridgeOptions> options;
  private @Nullable Listener listener;

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new BridgeSection());
  }

  @Override
  public void start(PluginContext context) throws IOException {
    BridgeOptions given = Objects.requireNonNull(options).get();
    TransportProvider tcp = context.transports().byScheme("tcp").orElseThrow();
    Mesh mesh = new Mesh(context.links(), context.server().id(), given);
    if (given.listen().isPresent()) {
      HostPort address = given.listen().get();
      listener =
          tcp.listen(
              new ListenSpec(address.host(), address.port(), Optional.empty()),
              peer -> new Link(mesh, false));
      context.transports().announce("bridge", "tcp:/" + listener.boundAddress());
    }
    ScheduledExecutorService timer = context.executors().pool("dial", 1);
    for (HostPort address : given.dial()) {
      timer.scheduleWithFixedDelay(new Redial(tcp, mesh, address), 0, 500, TimeUnit.MILLISECONDS);
    }
  }

  /** The server closes the links and ends the timer. */
  @Override
  public void stop() {
    if (listener != null) {
      listener.stopAccepting().toCompletableFuture().join();
      listener = null;
    }
  }
}
