package io.natrium.http;

import io.natrium.http.wire.Stages;
import io.natrium.spi.link.LeafDomains;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.PluginReloads;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.store.StateDirectory;
import io.natrium.tcp.api.NettyHost;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves NATS over HTTP, as the block {@code http_api} says, on the loops of the plugin tcp.
 * Thread: the plugin's control thread.
 */
public final class HttpPlugin implements ServerPlugin {
  private @Nullable ConfigHandle<HttpOptions> options;
  private volatile Optional<ApiServer> server = Optional.empty();

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new HttpSection(() -> server));
    declaration
        .uses(ServerProfile.class, true)
        .uses(PluginReloads.class, false)
        .uses(LeafDomains.class, false)
        .uses(StateDirectory.class, false)
        .drainsFirst(); // it needs JetStream to clean up after uploads
  }

  @Override
  public void checkEnvironment() {
    NettyHost.requireHttpCodec("io.netty.handler.codec.http");
  }

  @Override
  public void start(PluginContext context) throws IOException {
    checkEnvironment();
    HttpOptions configured = Objects.requireNonNull(options).get();
    ApiServer started = new ApiServer(context, configured.uploadsFolder());
    server = Optional.of(started);
    started.prepare(configured).run();
  }

  @Override
  public void beforeDrain(DrainReason reason, Duration grace) {
    server.ifPresent(running -> running.finishRequests(grace));
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    if (reason == DrainReason.LAME_DUCK) {
      server.ifPresent(ApiServer::leave);
    } else {
      stop(); // the drain of tcp waits for the sockets on its loops
    }
    return Stages.done();
  }

  @Override
  public void stop() {
    server.ifPresent(ApiServer::stop);
    server = Optional.empty();
  }
}
