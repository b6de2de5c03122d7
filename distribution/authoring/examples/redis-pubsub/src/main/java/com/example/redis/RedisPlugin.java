package com.example.redis;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.protocol.ProtocolProvider;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves its protocol on a port of the server's TCP transport. Thread: the control thread. */
public final class RedisPlugin implements ServerPlugin {

  static final String ID = "redis-pubsub";

  private ConfigHandle<RedisOptions> options;
  private @Nullable Listener listener;

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new RedisSection(() -> listener != null));
  }

  @Override
  public void start(PluginContext context) throws IOException {
    HostPort address =
        options.get().listen().orElseThrow(() -> new IOException("listen is not configured"));
    Optional<TlsOptions> tls = options.get().tls();
    var protocol = new Protocol(context.sessions(), tls, () -> options.get().storeTimeout());
    context.protocols().register(protocol);
    TransportProvider tcp = context.transports().byScheme("tcp").orElseThrow();
    listener = tcp.listen(new ListenSpec(address.host(), address.port(), tls), protocol::accept);
    int port = ((InetSocketAddress) listener.boundAddress()).getPort();
    String scheme = tls.isPresent() ? "rediss://" : "redis://";
    context.transports().announce(ID, scheme + new HostPort(address.host(), port));
  }

  /** Accepts no more clients. The server closes the sessions of those that are connected. */
  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    return listener == null ? CompletableFuture.completedStage(null) : listener.stopAccepting();
  }

  @Override
  public void stop() {
    if (listener != null) { // stop also follows a start that has failed
      listener.stopAccepting().toCompletableFuture().join();
      listener = null;
    }
  }

  private record Protocol(
      Sessions sessions, Optional<TlsOptions> tls, Supplier<Duration> storeTimeout)
      implements ProtocolProvider {

    @Override
    public String name() {
      return ID;
    }

    @Override
    public StreamHandler accept(PeerInfo peer) {
      return new Connection(sessions, tls, storeTimeout);
    }
  }
}
