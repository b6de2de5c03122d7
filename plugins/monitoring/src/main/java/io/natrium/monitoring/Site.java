package io.natrium.monitoring;

import io.natrium.monitoring.metrics.MetricsPage;
import io.natrium.spi.auth.LoginThrottle.Result;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.plugin.PluginExecutors;
import io.natrium.tcp.api.NettyHost;
import io.netty.handler.codec.http.FullHttpRequest;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All that is served, by path, to those who may read it. Liveness, health, lookups of MQTT sessions
 * and the other pages have a thread each, so a long document or a slow disk does not fail a probe.
 * Thread: any.
 */
final class Site {

  private static final Logger LOG = LoggerFactory.getLogger(Site.class);
  private static final String METRICS = "metrics";
  private static final String LIVENESS = "livez";
  private static final String LOOKUP = "mqttz";
  private static final int OK = 200;
  private static final int TEMPORARY_REDIRECT = 307;
  private static final int UNAUTHORIZED = 401;
  private static final int BAD_REQUEST = 400;
  private static final int FORBIDDEN = 403;
  private static final int UPGRADE_REQUIRED = 426;
  private static final int FAILED = 500;
  private static final int UNAVAILABLE = 503;
  private static final String LOGIN = "Basic realm=\"NATS monitoring\", charset=\"UTF-8\"";

  private final String root;
  private final String below;
  private final LoginCheck login;
  private final Executor forLiveness;
  private final Executor forHealth;
  private final Executor forLookups;
  private final Executor forDocuments;
  private final ClientAccess clients;
  private final Documents documents;
  private final Supplier<MetricsPage> newMetrics;
  private final Dashboard dashboard = new Dashboard();
  private final NettyHost tcp;
  private MetricsPage metrics; // made when the first asks, since it takes a while

  /** Makes a site whose root page is at a path; all others are below it. */
  Site(
      String basePath,
      LoginCheck login,
      ClientAccess clients,
      Documents documents,
      Supplier<MetricsPage> newMetrics,
      NettyHost tcp,
      PluginExecutors threads) {
    this.root = Path.of("/", basePath).normalize().toString().replace('\\', '/');
    this.below = root.equals("/") ? root : root + '/';
    this.login = login;
    this.forLiveness = threads.serial("liveness");
    this.forHealth = threads.serial("health");
    this.forLookups = threads.serial("lookups");
    this.forDocuments = threads.serial("documents");
    this.clients = clients;
    this.documents = documents;
    this.newMetrics = newMetrics;
    this.tcp = tcp;
  }

  /**
   * Answers a request, whatever happens. Does not block.
   *
   * @param waits whether the peer is still there; no page is written for one that has gone
   */
  CompletionStage<Answer> answer(
      FullHttpRequest received, ClientAccess.Ends ends, BooleanSupplier waits) {
    Request request;
    try {
      request = Request.of(received);
    } catch (IllegalArgumentException malformed) {
      return CompletableFuture.completedStage(Answer.text(BAD_REQUEST, "400 Bad Request"));
    }
    MonitoringOptions now = clients.options().get();
    return route(now, request, ends, waits)
        .thenApply(answer -> now.origins().share(request, answer));
  }

  private CompletionStage<Answer> route(
      MonitoringOptions now, Request request, ClientAccess.Ends ends, BooleanSupplier waits) {
    if (!Rebinding.mayRead(now, request)) {
      return CompletableFuture.completedStage(Answer.text(FORBIDDEN, Rebinding.REFUSAL + '\n'));
    }
    if (now.origins().isPreflight(request)) {
      return CompletableFuture.completedStage(Answer.text(OK, ""));
    }
    // Serving it here would get around the rules that a proxy has for the clean path.
    Optional<String> clean = request.cleanLocation();
    if (clean.isPresent()) {
      return CompletableFuture.completedStage(
          Answer.text(TEMPORARY_REDIRECT, "Temporary Redirect\n").with("Location", clean.get()));
    }
    String page = request.path().startsWith(below) ? request.path().substring(below.length()) : "";
    if (page.equals(LIVENESS)) {
      return CompletableFuture.supplyAsync(new Liveness(tcp)::answer, forLiveness);
    }
    return login
        .check(request.header("Authorization"), ends.peer().getHostAddress(), waits)
        .thenApplyAsync(
            checked ->
                waits.getAsBoolean()
                    ? answer(request, page, ends, checked)
                    : Documents.NOTHING_THERE,
            threadOf(page));
  }

  private Executor threadOf(String page) {
    if (page.equals(LOOKUP)) { // waits for other servers
      return forLookups;
    }
    return Documents.isHealth(page) ? forHealth : forDocuments;
  }

  ClientAccess clients() {
    return clients;
  }

  /** The path of the root page, with a slash at its end. */
  String path() {
    return below;
  }

  private Answer answer(Request request, String page, ClientAccess.Ends ends, Result checked) {
    try {
      if (checked == Result.UNCHECKED && !Documents.isHealth(page)) {
        return Answer.text(UNAVAILABLE, "too many failed logins from this address\n")
            .with("Retry-After", "1");
      }
      if (checked != Result.RIGHT) {
        return Documents.isHealth(page)
            ? documents.healthAlone(page, request)
            : Answer.text(UNAUTHORIZED, "401 Unauthorized\n").with("WWW-Authenticate", LOGIN);
      }
      if (request.path().equals(root) || request.path().equals(below)) {
        documents.count("/");
        return dashboard.page(below);
      }
      return switch (page) {
        case Dashboard.FOLDER + Dashboard.CLIENT -> client(request, ends);
        case METRICS -> metrics(request);
        default ->
            page.startsWith(Dashboard.FOLDER)
                ? dashboard.file(page.substring(Dashboard.FOLDER.length()))
                : documents.answer(page, request);
      };
    } catch (JsonException | BadMonitorRequest refused) {
      return Answer.text(BAD_REQUEST, refused.getMessage());
    } catch (RuntimeException | Error failure) { // of a plugin, which shall not end the thread
      LOG.error("The page {} could not be written", request.uri(), failure);
      return Answer.text(FAILED, "the document could not be written");
    }
  }

  private Answer metrics(Request request) {
    documents.count('/' + METRICS);
    if (metrics == null) {
      metrics = newMetrics.get();
    }
    MetricsPage.Text text =
        metrics.write(Parameters.read(METRICS, request.query()), request.header("Accept"));
    return Answer.of(OK, text.type(), text.content());
  }

  /** A page that is refused asks again without an upgrade, to learn the reason. */
  private Answer client(Request request, ClientAccess.Ends ends) {
    return clients
        .refusal(request, ends)
        .map(reason -> Answer.text(FORBIDDEN, reason))
        .orElse(
            request.asksForWebsocket()
                ? Answer.UPGRADE
                : Answer.text(UPGRADE_REQUIRED, "this is for WebSocket"));
  }
}
