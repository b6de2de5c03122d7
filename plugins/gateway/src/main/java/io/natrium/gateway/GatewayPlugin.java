package io.natrium.gateway;

import io.natrium.gateway.config.GatewayOptions;
import io.natrium.gateway.config.GatewaySection;
import io.natrium.gateway.link.Supercluster;
import io.natrium.gateway.monitor.GatewayDescription;
import io.natrium.gateway.monitor.GatewayzDocument;
import io.natrium.shared.link.LinkConnection;
import io.natrium.shared.link.LinkListener;
import io.natrium.shared.link.OtherServers;
import io.natrium.shared.link.StreamsElsewhere;
import io.natrium.spi.auth.PasswordCheck;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.link.GatewayDomains;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.plugin.ServerReady;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects clusters to a supercluster: a client of one cluster reaches those of all.
 *
 * <p>Thread: the plugin's control thread; gateways live on the loops of the transport.
 */
public final class GatewayPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(GatewayPlugin.class);

  private record Running(Supercluster supercluster, LinkListener listener) {}

  private ConfigHandle<GatewayOptions> options;
  private volatile Running running;

  /** Makes the plugin. */
  public GatewayPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new GatewaySection(this::plan, this::boundPort));
    declaration.uses(ServerProfile.class, true);
    declaration.uses(ServerReady.class, false);
    declaration.uses(PasswordCheck.class, false);
    declaration.uses(ClusterGossip.class, false);
    declaration.provides(GatewayDomains.class);
  }

  @Override
  public void start(PluginContext context) throws IOException {
    GatewayOptions now = options.get();
    if (!now.listens()) {
      return;
    }
    context.links().advertise(Advertisement.cluster(now.name()));
    ScheduledExecutorService executor = context.executors().pool("gateways", 1);
    Supercluster supercluster = new Supercluster(context, now, executor);
    LinkListener listener =
        new LinkListener(
            context.transports(), "gateway", now.listen(), now.terms(), supercluster::accept);
    running = new Running(supercluster, listener);
    if (plan(now) instanceof ReloadPlan.Reject certificate) {
      throw new IOException(certificate.reason());
    }
    HostPort address = advertised(now, listener.address());
    LOG.info("Gateway name is {}", now.name());
    LOG.info("Listening for gateways connections on {}", listener.address());
    LOG.info("Address for gateway \"{}\" is {}", now.name(), address);
    if (now.allTls().stream().anyMatch(TlsOptions::insecure)) {
      LOG.warn(
          "TLS certificate chain and hostname of solicited gateways will not be verified. DO NOT USE IN PRODUCTION!");
    }
    context.monitoring().register(new GatewayzDocument(supercluster, address));
    new GatewayDescription(supercluster, listener.address(), context.transports())
        .register(context.monitoring());
    if (!now.hasRoutes()
        && !context.accounts().system().isEmpty()) { // else the plugin cluster does both
      new OtherServers(context, executor);
      if (now.borrowsStreams()) {
        new StreamsElsewhere(context.accounts()).use();
      }
    }
    context.publish(GatewayDomains.class, supercluster.domains());
    supercluster.start(address);
  }

  private static HostPort advertised(GatewayOptions options, HostPort bound) {
    return options
        .advertise()
        .map(told -> told.port() > 0 ? told : new HostPort(told.host(), bound.port()))
        .orElseGet(() -> HostPort.parse(bound.reachable().get(0)));
  }

  /** Thread: also the conductor. */
  private ReloadPlan plan(GatewayOptions changed) {
    Running now = running;
    return now == null
        ? ReloadPlan.apply(() -> {})
        : now.listener().plan(changed.allTls(), () -> now.supercluster().configure(changed));
  }

  private int boundPort() {
    Running now = running;
    return now == null ? 0 : now.listener().address().port();
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    if (running == null) {
      return CompletableFuture.completedFuture(null);
    }
    running.supercluster().leave();
    if (reason == DrainReason.RELOAD) {
      running.supercluster().inbound().forEach(LinkConnection::announceReload);
    }
    return running.listener().stopAccepting();
  }

  @Override
  public void stop() {
    if (running != null) {
      running.listener().stopAccepting(); // no drain follows a failed start
      running.supercluster().stop();
      running = null;
    }
  }
}
