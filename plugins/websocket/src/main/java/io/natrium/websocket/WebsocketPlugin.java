package io.natrium.websocket;

import io.natrium.spi.Registration;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.tcp.api.NettyHost;
import io.natrium.tcp.api.ServerTls;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes WebSocket clients on a listener of its own, as the block {@code websocket} says. Runs on
 * the loops of the plugin tcp.
 *
 * <p>Thread: the plugin's control thread, except the opening of a listener that a reload asks for.
 */
public final class WebsocketPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(WebsocketPlugin.class);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(3);
  private static final Duration OPEN_LIMIT = Duration.ofSeconds(2);

  private final Object lock = new Object();
  private ConfigHandle<WebsocketOptions> options;
  private PluginContext context;
  private Executor later;
  private WebsocketListener listener;
  private Registration announcement = () -> {};
  private Registration toldToCluster = () -> {};

  public WebsocketPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new WebsocketSection(this::plan));
    declaration.uses(ClusterGossip.class, false);
  }

  @Override
  public void checkEnvironment() {
    NettyHost.requireHttpCodec("io.netty.handler.codec.http");
  }

  @Override
  public void start(PluginContext started) throws IOException {
    synchronized (lock) {
      context = started;
      later = started.executors().serial("listener");
      if (options.get().listens()) {
        open(options.get());
      } else {
        LOG.debug("No port is configured for websocket clients");
      }
    }
  }

  private void open(WebsocketOptions wanted) throws IOException {
    NettyHost tcp = NettyHost.of(context);
    try {
      listener = WebsocketListener.open(tcp, wanted, context.protocols());
    } catch (IOException e) {
      throw new IOException("Unable to listen for websocket connections: " + e.getMessage(), e);
    }
    announcement = context.transports().announce("websocket", listener.localUrl());
    context.monitoring().describe("websocket", listener::describe);
    context.whenAvailable(ClusterGossip.class, this::tellCluster);
    LOG.info("Listening for websocket clients on {}", listener.url());
    if (!listener.encrypted()) {
      LOG.warn("Websocket not configured with TLS. DO NOT USE IN PRODUCTION!");
    }
  }

  /** The other servers of a cluster tell their WebSocket clients where this listener is. */
  private void tellCluster(Optional<ClusterGossip> cluster) {
    synchronized (lock) {
      toldToCluster.close();
      toldToCluster =
          cluster.isEmpty() || listener == null
              ? () -> {}
              : cluster.get().say("ws_connect_urls", listener.connectUrls());
    }
  }

  // ---- reload

  private ReloadPlan plan(WebsocketOptions from, WebsocketOptions to) {
    synchronized (lock) {
      if (context == null) {
        return ReloadPlan.apply(() -> {}); // it starts, if at all, with what is in force then
      }
      if (listener == null) {
        return to.listens() ? ReloadPlan.apply(() -> awaitOpening(to)) : ReloadPlan.unchanged();
      }
      ReloadPlan plan = WebsocketSection.whileListening(from, to, listener.port());
      return plan instanceof ReloadPlan.Reject || to.tls().isEmpty() ? plan : planCertificates(to);
    }
  }

  private ReloadPlan planCertificates(WebsocketOptions to) {
    WebsocketListener open = listener;
    try {
      ServerTls renewed = open.load(to.tls().orElseThrow());
      return ReloadPlan.apply(() -> open.show(renewed, to));
    } catch (IOException wrong) {
      return ReloadPlan.reject("websocket: " + wrong.getMessage());
    }
  }

  /** The kernel looks for listeners without a login right after the reload. */
  private void awaitOpening(WebsocketOptions wanted) {
    CompletableFuture.runAsync(() -> openLate(wanted), later)
        .completeOnTimeout(null, OPEN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void openLate(WebsocketOptions wanted) {
    synchronized (lock) {
      if (context == null || listener != null) {
        return;
      }
      try {
        open(wanted);
      } catch (IOException | RuntimeException failure) {
        LOG.error("{}", failure.getMessage());
      }
    }
  }

  // ---- the end

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    synchronized (lock) {
      if (listener == null) {
        return CompletableFuture.completedFuture(null);
      }
      announcement.close();
      WebsocketListener draining = listener;
      CompletionStage<Void> stopped = draining.stopAccepting();
      return switch (reason) {
        case LAME_DUCK -> stopped;
        case SHUTDOWN -> stopped.thenCompose(done -> draining.whenEmpty());
        case UNLOAD, RELOAD -> stopped.thenCompose(done -> draining.leave(grace));
      };
    }
  }

  @Override
  public void stop() {
    WebsocketListener stopping;
    synchronized (lock) {
      toldToCluster.close();
      stopping = listener;
      listener = null;
      context = null;
    }
    if (stopping == null) {
      return;
    }
    try {
      stopping.stopAccepting().toCompletableFuture().get(1, TimeUnit.SECONDS);
      stopping
          .closeConnections()
          .toCompletableFuture()
          .get(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      LOG.warn("Connections did not close within {}", STOP_LIMIT);
    } catch (ExecutionException e) {
      LOG.warn("The listener did not close: {}", e.getCause().toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    stopping.free();
  }
}
