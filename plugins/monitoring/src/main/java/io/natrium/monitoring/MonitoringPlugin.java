package io.natrium.monitoring;

import io.natrium.monitoring.metrics.GcPauses;
import io.natrium.monitoring.metrics.MetricsPage;
import io.natrium.spi.auth.LoginThrottle;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.plugin.ServerReady;
import io.natrium.tcp.api.NettyHost;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the server's monitoring documents over HTTP, as {@code http_port} or {@code https_port}
 * says. Runs on the loops of the plugin tcp. Thread: the plugin's control thread.
 */
public final class MonitoringPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(MonitoringPlugin.class);

  private ConfigHandle<MonitoringOptions> options;
  private volatile Optional<ServerProfile> profile = Optional.empty();
  private volatile HttpListener listener;
  private volatile GcPauses pauses;

  public MonitoringPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new MonitoringSection(() -> listener != null));
    declaration.uses(ServerProfile.class, true);
    declaration.uses(ServerReady.class, false);
  }

  @Override
  public void checkEnvironment() {
    NettyHost.requireHttpCodec("io.netty.handler.codec.http");
  }

  @Override
  public void start(PluginContext context) throws IOException {
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    if (!options.get().listens()) {
      LOG.debug("No port is configured for monitoring");
      return;
    }
    MonitoringOptions wanted = options.get();
    ServerProfile server = profile.orElseThrow();
    String host = wanted.host().isEmpty() ? server.listenHost() : wanted.host();
    checkEnvironment();
    NettyHost tcp = NettyHost.of(context);
    long heap = context.executors().memory().total();
    long maxMetrics = Math.min(512 << 20, heap / 10);
    int maxDocument = (int) Math.max(4 << 20, Math.min(256 << 20, heap / 32));
    Documents documents = new Documents(context.monitoring(), maxDocument);
    ClientAccess clients = new ClientAccess(options::get, () -> profile, new LinkToken());
    GcPauses counted = new GcPauses();
    pauses = counted;
    Site site =
        new Site(
            wanted.basePath(),
            new LoginCheck(
                () -> options.get().login(),
                new LoginThrottle(
                    context.auth()::failedLoginRateLimit, context.executors()::nanoTime),
                context.executors().pool("login", 1)),
            clients,
            documents,
            () ->
                new MetricsPage(
                    maxMetrics, documents::write, documents::metrics, tcp::loops, counted),
            tcp,
            context.executors());
    KeptLogins logins = new KeptLogins(context.executors()::nanoTime);
    try {
      listener =
          HttpListener.open(
              tcp,
              host,
              Math.max(0, wanted.port()),
              new HttpListener.Certificates(
                  wanted.encrypted() ? this::tls : Optional::empty, wanted.certificates()),
              new HttpListener.Service(
                  site,
                  context.protocols(),
                  new HttpPeers(context.executors().memory(), maxDocument),
                  logins));
    } catch (IOException e) {
      throw new IOException("can't listen to the monitor port: " + e.getMessage(), e);
    }
    context.transports().announce("monitoring", listener.localUrl());
    describe(context.monitoring(), wanted, host, listener.port(), documents);
    ScheduledExecutorService timer = context.executors().pool("history", 1);
    serveDashboard(context, timer, documents, logins);
    String page = listener.localUrl() + site.path();
    watchOpenness(
        context,
        timer,
        new OpenDashboard(
            options::get, context.auth(), listener, () -> clients.token().link(page)));
    timer.schedule(counted::listen, 1, TimeUnit.SECONDS); // at once, it would slow the start down

    LOG.info("Starting {} monitor on {}", listener.scheme(), listener.address());
  }

  /** Authenticators may start after this plugin, and any reload may remove the users. */
  private static void watchOpenness(
      PluginContext context, ScheduledExecutorService timer, OpenDashboard dashboard) {
    long seconds = History.INTERVAL.toSeconds();
    context.whenAvailable(
        ServerReady.class,
        ready -> {
          if (ready.isPresent()) {
            dashboard.check();
            timer.scheduleWithFixedDelay(dashboard::check, seconds / 2, seconds, TimeUnit.SECONDS);
          }
        });
  }

  private static void serveDashboard(
      PluginContext context,
      ScheduledExecutorService timer,
      Documents documents,
      KeptLogins logins) {
    MonitorRequest brief = new MonitorRequest(Map.of("brief", true));
    History history =
        new History(name -> documents.write(name, brief), context.executors().clock());
    context.monitoring().register(history);
    context.monitoring().register(new ConnectionSearch(documents::write));
    long seconds = History.INTERVAL.toSeconds();
    // Not at once, which would slow the start down.
    timer.scheduleWithFixedDelay(history::sample, seconds / 2, seconds, TimeUnit.SECONDS);
    timer.scheduleWithFixedDelay(logins::expire, seconds, seconds, TimeUnit.SECONDS);
  }

  private Optional<TlsOptions> tls() {
    return profile.flatMap(ServerProfile::tls);
  }

  private static void describe(
      Monitoring monitoring,
      MonitoringOptions options,
      String host,
      int port,
      Documents documents) {
    monitoring.describe("http_host", out -> out.value(host));
    monitoring.describe("http_port", out -> out.value(options.encrypted() ? 0 : port));
    monitoring.describe("https_port", out -> out.value(options.encrypted() ? port : 0));
    monitoring.describe("http_base_path", out -> out.value(options.basePath()));
    monitoring.describe("http_req_stats", (JsonOut out) -> documents.describe(out));
    monitoring.describe("resources", Resources::describe);
    monitoring.register(new RuntimeDocument());
  }

  /** In lame duck mode monitoring goes on, as in nats-server. */
  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    HttpListener open = listener;
    return open == null || reason == DrainReason.LAME_DUCK
        ? CompletableFuture.completedFuture(null)
        : open.drain();
  }

  @Override
  public void stop() {
    if (pauses != null) {
      pauses.close();
    }
    HttpListener open = listener;
    listener = null;
    if (open != null) {
      open.close();
    }
  }
}
