package io.natrium.http;

import io.natrium.http.jetstream.JetStreams;
import io.natrium.http.route.HeaderMapping;
import io.natrium.http.route.OriginPolicy;
import io.natrium.http.route.ReverseProxies;
import io.natrium.http.route.Router;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.wire.Quoted;
import io.natrium.tcp.api.ServerTls;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads {@code http_api}. Thread: whoever reads the configuration. */
final class HttpSection implements ConfigSection<HttpOptions> {
  private static final String KEY = "http_api";
  private static final long MIN_PENDING = 4 << 20;
  private static final Duration MAX_IDLE_TIMEOUT = Duration.ofDays(1);

  private final Supplier<Optional<ApiServer>> running;

  HttpSection(Supplier<Optional<ApiServer>> running) {
    this.running = running;
  }

  @Override
  public String name() {
    return KEY;
  }

  @Override
  public Set<String> keys() {
    return Set.of(KEY);
  }

  @Override
  public HttpOptions defaults() {
    return HttpOptions.NONE;
  }

  @Override
  public HttpOptions read(ConfigFields fields, Problems problems) {
    Optional<ConfigFields> block = fields.fields(KEY);
    if (block.isPresent() && !block.get().has("listen")) {
      fields.error(KEY, "http_api needs listen, such as \"127.0.0.1:8080\"");
    }
    return block.map(own -> readBlock(own, readServer(fields.root()))).orElse(HttpOptions.NONE);
  }

  private static HttpOptions.Server readServer(ConfigMap root) {
    Optional<ConfigMap> jetStream = root.block("jetstream");
    return new HttpOptions.Server(
        textOf(
            jetStream
                .flatMap(block -> block.findLast("store", "store_dir", "storedir"))
                .or(() -> root.findLast("store_dir", "storedir"))),
        new JetStreams.Place(
            textOf(jetStream.flatMap(block -> block.findLast("domain"))),
            root.findLast("leaf", "leafnodes").isPresent(),
            root.findLast("cluster", "gateway").isPresent()));
  }

  private static String textOf(Optional<ConfigMap.Entry> entry) {
    return entry
        .map(found -> found.value() instanceof ConfigText text ? text.value() : "")
        .orElse("");
  }

  private static HttpOptions readBlock(ConfigFields block, HttpOptions.Server server) {
    HttpOptions usual = HttpOptions.NONE;
    Optional<HostPort> listen =
        block
            .listen("listen")
            .map(at -> at.host().isEmpty() ? new HostPort("0.0.0.0", at.port()) : at);
    if (listen.filter(at -> at.port() < -1 || at.port() == 0 || at.port() > 65_535).isPresent()) {
      block.error("listen", "the port must be 1 to 65535, or -1 for any");
    }
    Router.Rules rules =
        new Router.Rules(
            new OriginPolicy(
                Set.copyOf(
                    list(
                        block,
                        "allowed_origins",
                        OriginPolicy::normalize,
                        "is not an origin such as https://app.example.com"))),
            new ReverseProxies(
                list(
                    block,
                    "trusted_proxies",
                    ReverseProxies::network,
                    "is not an address or a network such as 10.0.0.0/8")),
            new HeaderMapping(
                list(
                    block,
                    "forward_headers",
                    name -> Optional.of(name).filter(HeaderMapping::mayForward),
                    "cannot be a message header"),
                list(
                    block,
                    "idempotency_headers",
                    name ->
                        Optional.of(name)
                            .filter(one -> HeaderMapping.mayForward(one) && !one.contains("*")),
                    "cannot be an idempotency key")),
            positive(block, "max_event_streams", usual.rules().maxEventStreams()),
            block.bool("unique_ids").orElse(usual.rules().uniqueIds()));
    HttpOptions options =
        new HttpOptions(
            listen,
            block.entry("tls").map(entry -> TlsOptions.read(entry, block.problems(), true)),
            rules,
            positive(block, "max_connections", usual.maxConnections()),
            positive(block, "max_requests_per_user", usual.maxRequestsPerUser()),
            block.size("max_pending"),
            block.durationOrSeconds("idle_timeout").orElse(usual.idleTimeout()),
            server);
    if (options.maxPending().orElse(MIN_PENDING) < MIN_PENDING) {
      block.error("max_pending", "max_pending is at least 4MB");
    }
    if (options.idleTimeout().getSeconds() < 1
        || options.idleTimeout().compareTo(MAX_IDLE_TIMEOUT) > 0) {
      block.error("idle_timeout", "idle_timeout must be \"1s\" to \"24h\"");
    }
    block.finish();
    return options;
  }

  private static int positive(ConfigFields block, String key, int usual) {
    int value = block.smallInteger(key).orElse(usual);
    if (value < 1) {
      block.error(key, key + " is at least 1");
    }
    return value;
  }

  private static <T> List<T> list(
      ConfigFields block, String key, Function<String, Optional<T>> parse, String complaint) {
    List<T> values = new ArrayList<>();
    for (String text : block.texts(key).orElse(List.of())) {
      parse
          .apply(text)
          .ifPresentOrElse(values::add, () -> block.error(key, Quoted.of(text) + ' ' + complaint));
    }
    return List.copyOf(values);
  }

  @Override
  public void test(HttpOptions own, ConfigView all, Problems problems) {
    Position position =
        all.root().findLast(KEY).map(ConfigMap.Entry::keyPosition).orElse(Position.none());
    own.tls().ifPresent(tls -> ServerTls.test(tls, position, problems));
  }

  @Override
  public ReloadPlan plan(HttpOptions from, HttpOptions to) {
    Optional<ApiServer> server = running.get();
    try {
      return ReloadPlan.apply(server.isPresent() ? server.get().prepare(to) : () -> {});
    } catch (IOException failure) {
      return ReloadPlan.reject("http_api: " + failure.getMessage());
    }
  }

  @Override
  public void abandon() {
    running.get().ifPresent(ApiServer::abandon);
  }
}
