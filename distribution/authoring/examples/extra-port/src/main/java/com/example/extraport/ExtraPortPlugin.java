package com.example.extraport;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.protocol.ProtocolProvider;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Joins its transport to the server's NATS protocol. Thread: the plugin's control thread. */
public final class ExtraPortPlugin implements ServerPlugin {

  private ConfigHandle<Optional<HostPort>> options;
  private PortTransport transport;
  private Listener listener;

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new ListenSection(() -> transport != null));
  }

  @Override
  public void start(PluginContext context) throws IOException {
    HostPort address = options.get().orElseThrow(() -> new IOException("listen is not configured"));
    ProtocolProvider nats = context.protocols().byName("nats").orElseThrow();
    transport = new PortTransport(context.executors().threads("loop"));
    context.transports().register(transport);
    listener =
        transport.listen(
            new ListenSpec(address.host(), address.port(), Optional.empty()), nats::accept);
    int port = ((InetSocketAddress) listener.boundAddress()).getPort();
    context.transports().announce("extra-port", "nats://" + new HostPort(address.host(), port));
  }

  /** Accepts no more clients. In lame duck mode, the others stay until the server closes them. */
  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    listener.stopAccepting();
    return reason == DrainReason.LAME_DUCK
        ? CompletableFuture.completedStage(null)
        : transport.whenEmpty(grace);
  }

  @Override
  public void stop() {
    if (transport != null) { // stop also follows a start that has failed
      transport.close();
      transport = null;
    }
  }
}
