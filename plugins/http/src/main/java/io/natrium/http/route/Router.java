package io.natrium.http.route;

import io.natrium.http.jetstream.ChunkSweeper;
import io.natrium.http.jetstream.JetStreams;
import io.natrium.http.jetstream.MessageId;
import io.natrium.http.login.Identity;
import io.natrium.http.login.Logins;
import io.natrium.http.wire.Connection;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the origin, route and credentials of each request, and passes it to its route. Thread: any
 * loop.
 */
public final class Router {
  /** The options that a reload can change. */
  public record Rules(
      OriginPolicy origins,
      ReverseProxies proxies,
      HeaderMapping headers,
      int maxEventStreams,
      boolean uniqueIds) {}

  private static final int MAX_INBOX_PREFIX = 128;

  private final Supplier<Rules> rules;
  private final Logins logins;
  private final JetStreams jetStreams;
  private final ChunkSweeper sweeper;
  private final byte[] description;
  private final AtomicInteger eventStreams = new AtomicInteger();

  public Router(Supplier<Rules> rules, Logins logins, JetStreams jetStreams, ChunkSweeper sweeper)
      throws IOException {
    this.rules = rules;
    this.logins = logins;
    this.jetStreams = jetStreams;
    this.sweeper = sweeper;
    try (InputStream in =
        Objects.requireNonNull(Router.class.getResourceAsStream("openapi.json"))) {
      description = in.readAllBytes();
    }
  }

  public int eventStreams() {
    return eventStreams.get();
  }

  /** Answers a request; with the refusal if there is one, as while the plugin stops. */
  public CompletableFuture<Void> serve(Exchange exchange, @Nullable Problem refusal) {
    Rules now = rules.get();
    now.origins.admit(exchange);
    Target target = Target.of(exchange.request().uri());
    Route route = Route.of(target.path());
    String method = exchange.request().method().name();
    String sender =
        method.equals("OPTIONS") && route.methods.contains("POST")
            ? exchange.header("WebHook-Request-Origin")
            : null;
    if (!route.methods.contains(method)) {
      String methods = String.join(", ", route.methods);
      exchange.response().headers().set(HttpHeaderNames.ALLOW, methods);
      if (!method.equals("OPTIONS")) {
        throw new Problem(405, "this route takes " + methods);
      }
      if (sender == null) {
        return OriginPolicy.preflight(exchange, methods);
      }
    }
    Map<String, String> query = route.parameters(target.query());
    if (exchange.request().headers().contains(HttpHeaderNames.CONTENT_RANGE)) {
      throw new Problem(400, "Content-Range is not supported: the part would replace the whole");
    }
    if (route == Route.DESCRIPTION && refusal == null) {
      return exchange.response().send(200, "application/json", description);
    }
    List<String> names = route.names(target.path());
    Optional<MessageId> resumed =
        route == Route.READ ? StreamRoutes.lastEventId(exchange, query) : Optional.empty();
    CompletableFuture<Void> served =
        refusal != null
            ? CompletableFuture.failedFuture(refusal)
            : Stages.attempt(
                () ->
                    logins.runAs(
                        identity(exchange, query, now),
                        exchange,
                        caller -> {
                          ApiRequest request =
                              new ApiRequest(caller, names, query, now, jetStreams);
                          return sender == null
                              ? dispatch(route, request)
                              : CoreRoutes.consent(request, sender);
                        }));
    CompletableFuture<Void> told =
        Stages.recover(
            served, problem -> CompletableFuture.failedFuture(explain(exchange, query, problem)));
    return route.isEventStream() ? keepReconnecting(exchange, resumed, told) : told;
  }

  private static Problem explain(Exchange exchange, Map<String, String> query, Problem problem) {
    boolean reads =
        exchange.response().isHead() || exchange.request().method().name().equals("GET");
    Problem told = reads ? problem : problem.ofWrite();
    String authorization = exchange.request().headers().get(HttpHeaderNames.AUTHORIZATION, "");
    // An offer of Basic would make a browser ask for a password.
    if (told.status() == 401
        && (query.containsKey("access_token")
            || authorization.regionMatches(true, 0, "Bearer", 0, "Bearer".length()))) {
      exchange
          .response()
          .headers()
          .set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer realm=\"nats\", error=\"invalid_token\"");
    }
    return told;
  }

  /**
   * An EventSource gives up at any other status than 200, but comes back after a stream that ends.
   * With a marked ID, it can also wait for a stream that is created again.
   */
  private static CompletableFuture<Void> keepReconnecting(
      Exchange exchange, Optional<MessageId> resumed, CompletableFuture<Void> served) {
    exchange.markEndless();
    boolean isMarked = resumed.filter(id -> !id.mark().isEmpty()).isPresent();
    boolean isEventSource =
        exchange
            .request()
            .headers()
            .containsValue(HttpHeaderNames.ACCEPT, "text/event-stream", true);
    return Stages.recover(
        served,
        problem ->
            isEventSource
                    && (problem.isTemporary()
                        || (resumed.isPresent() && problem.status() == 429)
                        || (isMarked && problem.status() == 404))
                    && !exchange.response().hasBegun()
                ? new EventStream(exchange, resumed).end(problem)
                : CompletableFuture.failedFuture(problem));
  }

  private static Identity identity(Exchange exchange, Map<String, String> query, Rules rules) {
    String header = exchange.header("Authorization");
    String token = query.get("access_token");
    if (header != null && token != null) {
      throw new Problem(400, "give either Authorization or access_token");
    }
    String inbox = Optional.ofNullable(query.get("inbox_prefix")).map(Target::subject).orElse("");
    if (inbox.length() > MAX_INBOX_PREFIX) {
      throw new Problem(400, "inbox_prefix has at most " + MAX_INBOX_PREFIX + " characters");
    }
    Optional<Connection.Encryption> tls = exchange.connection().encryption();
    return new Identity(
        rules.proxies.clientOf(exchange),
        header != null ? HeaderMapping.text(header) : token != null ? "Bearer " + token : "",
        tls.map(Connection.Encryption::info),
        tls.filter(used -> used.options().verifyAndMap()).isPresent(),
        inbox);
  }

  private CompletableFuture<Void> dispatch(Route route, ApiRequest request) {
    return switch (route) {
      case PUBLISH -> CoreRoutes.publish(request);
      case REQUEST -> CoreRoutes.request(request);
      case SUBSCRIBE -> counted(() -> CoreRoutes.subscribe(request));
      case STORE -> StreamRoutes.store(request);
      case READ -> counted(() -> StreamRoutes.read(request));
      case KEY -> BucketRoutes.key(request);
      case OBJECT -> BucketRoutes.object(request, sweeper);
      case DESCRIPTION -> throw new IllegalArgumentException("the description needs no login");
    };
  }

  private CompletableFuture<Void> counted(Supplier<CompletableFuture<Void>> eventStream) {
    CompletableFuture<Void> served =
        eventStreams.incrementAndGet() > rules.get().maxEventStreams
            ? CompletableFuture.failedFuture(
                new Problem(429, "too many event streams are open (max_event_streams)"))
            : Stages.attempt(eventStream);
    return served.whenComplete((done, failure) -> eventStreams.decrementAndGet());
  }
}
