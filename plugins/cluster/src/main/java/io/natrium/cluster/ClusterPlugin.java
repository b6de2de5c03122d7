package io.natrium.cluster;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.cluster.config.ClusterSection;
import io.natrium.cluster.mesh.ClusterMesh;
import io.natrium.cluster.mesh.OwnInfo;
import io.natrium.cluster.monitor.ClusterDescription;
import io.natrium.cluster.monitor.RoutezDocument;
import io.natrium.cluster.route.ClusterName;
import io.natrium.cluster.route.RouteConnection;
import io.natrium.shared.link.LinkListener;
import io.natrium.shared.link.LinkLogin;
import io.natrium.shared.link.StreamsElsewhere;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.PasswordCheck;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.plugin.ServerReady;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects servers to a cluster: a client of one reaches those of all.
 *
 * <p>Thread: the plugin's control thread; routes live on the loops of the transport.
 */
public final class ClusterPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterPlugin.class);

  private ConfigHandle<ClusterOptions> options;
  private PluginContext context;
  private volatile Optional<ServerProfile> profile = Optional.empty();
  private volatile Optional<PasswordCheck> hashes = Optional.empty();
  private Registration place = () -> {};
  private Registration loan = () -> {};
  private LinkListener listener;
  private OwnInfo ownInfo;
  private ClusterMesh mesh;

  /** Makes the plugin. */
  public ClusterPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new ClusterSection(this::plan, this::boundPort));
    declaration.uses(ServerProfile.class, true);
    declaration.uses(PasswordCheck.class, false);
    declaration.uses(ServerReady.class, false);
    declaration.provides(ClusterGossip.class);
  }

  @Override
  public void start(PluginContext started) throws IOException {
    context = started;
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    context.whenAvailable(PasswordCheck.class, found -> hashes = found);
    ClusterOptions now = options.get();
    ClusterName name = new ClusterName(now.name(), this::renamed);
    if (now.listens() || !now.name().isEmpty()) {
      place = context.links().advertise(Advertisement.cluster(name.current()));
    }
    if (!now.listens()) {
      if (!now.name().isEmpty()) {
        ClusterDescription.register(context.monitoring(), now.name());
      }
      return;
    }
    ownInfo = new OwnInfo(context.server(), options::get, () -> profile, name);
    ScheduledExecutorService executor = context.executors().pool("routes", 1);
    // The first nested JSON of a JVM takes 30 ms, which would delay the first route.
    executor.execute(() -> JsonObject.read("{\"nested\":[]}"));
    mesh =
        new ClusterMesh(
            context,
            options::get,
            () -> profile,
            name,
            ownInfo,
            new LinkLogin(
                () -> hashes,
                context.executors().pool("passwords", 1),
                context.auth()::failedLoginRateLimit),
            executor);
    LOG.info("Cluster name is {}", name.current());
    if (name.isDynamic()) {
      LOG.warn("Cluster name was dynamically generated, consider setting one");
    }
    if (now.tls().filter(TlsOptions::insecure).isPresent()) {
      LOG.warn(
          "TLS certificate chain and hostname of solicited routes will not be verified. DO NOT USE IN PRODUCTION!");
    }
    ClusterDescription.register(context, mesh, listen(now));
    context.monitoring().register(new RoutezDocument(context.server(), mesh));
    lendStreams(now);
    context.publish(ClusterGossip.class, mesh.gossip());
    context.whenAvailable(ServerReady.class, ready -> ready.ifPresent(sign -> mesh.connect()));
  }

  /** A server with JetStream takes the requests of its clients by itself. */
  private synchronized void lendStreams(ClusterOptions now) {
    loan.close();
    loan =
        now.hasJetStream() || context.accounts().system().isEmpty()
            ? () -> {}
            : new StreamsElsewhere(context.accounts()).use();
  }

  private synchronized void renamed(String name) {
    Registration former = place;
    place = context.links().advertise(Advertisement.cluster(name));
    former.close();
    mesh.keepOnly(name);
  }

  private int listen(ClusterOptions now) throws IOException {
    listener =
        new LinkListener(
            context.transports(),
            "cluster",
            now.listen(),
            now.terms(),
            () -> new RouteConnection(mesh, null));
    ownInfo.port(listener.address().port());
    LOG.info("Listening for route connections on {}", listener.address());
    return listener.address().port();
  }

  /** Thread: the conductor's. */
  private ReloadPlan plan(ClusterOptions from, ClusterOptions to) {
    return listener == null
        ? ReloadPlan.apply(() -> {})
        : listener.plan(to.tls().stream().toList(), () -> changed(from, to));
  }

  private void changed(ClusterOptions from, ClusterOptions to) {
    mesh.changed(from, to);
    if (from.hasJetStream() != to.hasJetStream()) {
      lendStreams(to);
    }
  }

  private int boundPort() {
    LinkListener now = listener;
    return now == null ? 0 : now.address().port();
  }

  /** Lets JetStream hand over its leaders. At a shutdown it has done so already. */
  @Override
  public void beforeDrain(DrainReason reason, Duration grace) {
    if (mesh != null && reason != DrainReason.SHUTDOWN) {
      mesh.closing()
          .exceptionally(
              failure -> {
                LOG.warn("A plugin has failed to prepare for the end of the routes", failure);
                return null;
              })
          .completeOnTimeout(null, grace.toMillis() / 2, TimeUnit.MILLISECONDS)
          .join();
    }
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    if (mesh == null) {
      return CompletableFuture.completedFuture(null);
    }
    ownInfo.leaves();
    mesh.tellAll();
    if (reason == DrainReason.RELOAD) {
      mesh.announceReload();
    }
    return listener.stopAccepting();
  }

  @Override
  public void stop() {
    if (listener != null) {
      listener.stopAccepting(); // no drain follows a failed start
    }
  }
}
