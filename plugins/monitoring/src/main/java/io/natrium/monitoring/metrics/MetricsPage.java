package io.natrium.monitoring.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.tcp.api.NettyHost;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmClassLoadingMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All metrics of one moment ({@code /metrics}), in the format of Prometheus or of OpenMetrics.
 * Thread: one at a time.
 */
public final class MetricsPage {

  private static final String DETAILED = "connz_detailed";

  private static final Pattern PREFIX = Pattern.compile("([a-zA-Z]\\w{0,63})?");

  /** For these the library would count descriptors one by one, or stop every thread. */
  private static final Set<String> COSTLY =
      Set.of(
          "process_open_fds",
          "jvm_threads_deadlocked",
          "jvm_threads_deadlocked_monitor",
          "jvm_threads_state");

  /** Four more looks at every memory pool. */
  private static final String AFTER_COLLECTION = "jvm_memory_pool_collection_";

  /** Bytes of JetStream's metrics. A page is on the heap twice while it is written. */
  private final long maxJetStreamBytes;

  private static final Logger LOG = LoggerFactory.getLogger(MetricsPage.class);

  private static final Map<String, Object> CONNECTIONS = Map.of("auth", true);

  private final BiFunction<String, MonitorRequest, String> documents;
  private final Supplier<List<Metric>> ofPlugins;
  private final Supplier<List<NettyHost.LoopState>> loops;
  private final GcPauses pauses;
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final PrometheusRegistry machine = new PrometheusRegistry();

  /** The documents that did not fit into this scrape, and those that the log has named. */
  private final Set<String> incomplete = new HashSet<>();

  private final Set<String> reported = new HashSet<>();

  /**
   * Makes a page.
   *
   * @param documents gives the JSON of a document by its name, empty if there is none
   * @param ofPlugins gives the metrics that plugins add
   * @param loops those that serve connections
   */
  public MetricsPage(
      long maxJetStreamBytes,
      BiFunction<String, MonitorRequest, String> documents,
      Supplier<List<Metric>> ofPlugins,
      Supplier<List<NettyHost.LoopState>> loops,
      GcPauses pauses) {
    this.pauses = pauses;
    pauses.listen();
    this.maxJetStreamBytes = maxJetStreamBytes;
    this.documents = documents;
    this.ofPlugins = ofPlugins;
    this.loops = loops;
    // Without those that listen to the collector, which would keep this plugin's classes for ever.
    JvmBufferPoolMetrics.builder().register(machine);
    JvmClassLoadingMetrics.builder().register(machine);
    JvmGarbageCollectorMetrics.builder().register(machine);
    JvmMemoryMetrics.builder().register(machine);
    JvmRuntimeInfoMetric.builder().register(machine);
    JvmThreadsMetrics.builder().register(machine);
    ProcessMetrics.builder().register(machine);
  }

  /**
   * A page as it is sent.
   *
   * @param type value of the header {@code Content-Type}
   */
  public record Text(String type, byte[] content) {}

  /**
   * Writes the metrics.
   *
   * @param query {@code prefix} in place of those of the exporter; {@code jsz} with {@code
   *     accounts}, {@code streams}, {@code all} or {@code none}; {@code connz_detailed} and {@code
   *     accountz} for metrics of each connection and account
   * @param accept the header {@code Accept}
   */
  public Text write(MonitorRequest query, String accept) {
    List<MetricSnapshot> all = new ArrayList<>();
    String prefix = query.text("prefix");
    if (!PREFIX.matcher(prefix).matches()) {
      throw new BadMonitorRequest("a prefix has up to 64 letters, digits and underscores");
    }
    incomplete.clear();
    JsonObject varz = read("VARZ", Map.of());
    Gauges core = new Gauges(prefix.isEmpty() ? "gnatsd" : prefix);
    Gauges own = new Gauges("natrium");
    core(core, own, varz, query);
    core.addTo(all);
    long length = 0;
    if (!query.text("jsz").equals("none")) {
      Gauges jetStream =
          jetStream(
              prefix.isEmpty() ? "jetstream" : prefix,
              own,
              varz,
              JetStreamDetail.of(query.text("jsz")));
      jetStream.addTo(all);
      length = jetStream.length();
    }
    OwnMetrics natrium = new OwnMetrics(own, varz.text("server_id"));
    natrium.plugins(read("PLUGINZ", Map.of()));
    natrium.authenticators(varz.object("logins"));
    ofPlugins.get().forEach(natrium::add);
    natrium.loops(loops.get());
    natrium.journal(varz.object("journal"));
    reportIncomplete(own, varz.text("server_id"));
    own.addTo(all);
    all.add(pauses.snapshot(varz.text("server_id")));
    machine
        .scrape(name -> !COSTLY.contains(name) && !name.startsWith(AFTER_COLLECTION))
        .forEach(all::add);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      Gauges process = new Gauges("process");
      process.add("open_fds", Labels.EMPTY, Descriptors.open(system));
      process.addTo(all);
    }
    return text(new MetricSnapshots(all), accept, length + core.length() + own.length());
  }

  private void core(Gauges gauges, Gauges own, JsonObject varz, MonitorRequest query) {
    String server = varz.text("server_id");
    FlatDocument.add(gauges, "varz", varz, server);
    FlatDocument.add(gauges, "subsz", read("SUBSZ", Map.of()), server);
    JsonObject routez = read("ROUTEZ", Map.of());
    FlatDocument.add(gauges, "routez", routez, server);
    new LinkMetrics(own, server).routes(routez);
    ClientMetrics clients = new ClientMetrics(gauges, server);
    JsonObject accstatz = read("ACCSTATZ", Map.of("include_unused", true, "totals", true));
    clients.connections(varz.number("connections") + varz.number("leafnodes"), accstatz);
    if (query.flag(DETAILED)) {
      clients.details(read("CONNZ", CONNECTIONS));
    }
    clients.accounts(accstatz);
    if (query.flag("accountz")) {
      for (String account : read("ACCOUNTZ", Map.of()).texts("accounts")) {
        clients.account(read("ACCOUNTZ", Map.of("account", account)));
      }
    }
    LinkMetrics links = new LinkMetrics(gauges, server);
    JsonObject gatewayz = read("GATEWAYZ", Map.of());
    links.gateways(gatewayz);
    links.leafNodes(read("LEAFZ", Map.of()));
    AlertMetrics alerts = new AlertMetrics(own, Labels.of("server_id", server));
    alerts.gateways(varz, gatewayz);
    alerts.certificates(varz);
    alerts.drops(varz);
    alerts.waits(varz);
    alerts.problems(read("HEALTHZ", AlertMetrics.HEALTH_OPTIONS));
    HealthMetrics.add(gauges, "healthz", read("HEALTHZ", Map.of()), server);
    for (String scope : List.of("js-enabled-only", "js-server-only")) {
      HealthMetrics.add(
          gauges,
          "healthz_" + scope.replace('-', '_'),
          read("HEALTHZ", Map.of(scope, true)),
          server);
    }
  }

  /** As much of what is wanted as fits, so that no tenant can fail the scrape of all others. */
  private Gauges jetStream(String prefix, Gauges own, JsonObject varz, JetStreamDetail wanted) {
    Labels server = Labels.of("server_id", varz.text("server_id"));
    for (JetStreamDetail detail : wanted.andLess()) {
      Optional<JsonObject> fitting = readIfFits("JSZ", detail.options());
      if (fitting.isPresent()) {
        JsonObject jsz = fitting.get();
        Gauges gauges = new Gauges(prefix);
        new JetStreamMetrics(gauges, varz, jsz).add(jsz);
        if (gauges.length() <= maxJetStreamBytes) {
          new ReplicaMetrics(own, varz.text("server_id"), varz.text("server_name")).add(jsz);
          new AlertMetrics(own, server).streams(jsz);
          own.add("metrics_omitted_streams", server, detail.omittedStreams(jsz, wanted));
          own.add("metrics_omitted_consumers", server, detail.omittedConsumers(jsz, wanted));
          return gauges;
        }
      }
      incomplete.add("jsz");
    }
    return new Gauges(prefix);
  }

  private void reportIncomplete(Gauges own, String server) {
    own.add("metrics_incomplete", Labels.of("server_id", server), !incomplete.isEmpty());
    for (String document : incomplete) {
      if (reported.add(document)) {
        LOG.warn(
            "/metrics leaves out some or all of {}, which is too large for this heap", document);
      }
    }
  }

  /** A document that is too large reads as an empty one. */
  private JsonObject read(String name, Map<String, Object> options) {
    Optional<JsonObject> document = readIfFits(name, options);
    if (document.isEmpty()) {
      incomplete.add(name.toLowerCase(Locale.ROOT));
    }
    return document.orElse(new JsonObject(Map.of()));
  }

  private Optional<JsonObject> readIfFits(String name, Map<String, Object> options) {
    String text;
    try {
      text = documents.apply(name, new MonitorRequest(options));
    } catch (JsonException tooLong) {
      LOG.debug("{} does not fit into /metrics: {}", name, tooLong.getMessage());
      return Optional.empty();
    }
    return Optional.of(JsonObject.read(text.isEmpty() ? "{}" : text));
  }

  private Text text(MetricSnapshots all, String accept, long length) {
    ExpositionFormatWriter writer =
        formats.getOpenMetricsTextFormatWriter().accepts(accept)
            ? formats.getOpenMetricsTextFormatWriter()
            : formats.getPrometheusTextFormatWriter();
    ByteArrayOutputStream out =
        new ByteArrayOutputStream((int) Math.min(1 << 30, length + (1 << 16)));
    try {
      writer.write(out, all);
    } catch (IOException e) {
      throw new UncheckedIOException("memory cannot be written to", e);
    }
    return new Text(writer.getContentType(), out.toByteArray());
  }
}
