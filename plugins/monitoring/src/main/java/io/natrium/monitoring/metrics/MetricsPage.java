package io.natrium.monitoring.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.tcp.netty.TcpLoop;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;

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

  /** A stream with more, such as that of a fleet of MQTT devices, shows them only on request. */
  private static final long MOST_CONSUMERS = 1024;

  private static final Map<String, Object> CONNECTIONS = Map.of("auth", true);

  private final BiFunction<String, MonitorRequest, String> documents;
  private final Supplier<List<Metric>> ofPlugins;
  private final Supplier<List<TcpLoop>> loops;
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final PrometheusRegistry machine = new PrometheusRegistry();

  /**
   * Makes a page.
   *
   * @param documents gives the JSON of a document by its name, empty if there is none
   * @param ofPlugins gives the metrics that plugins add
   * @param loops those that serve connections
   */
  public MetricsPage(
      BiFunction<String, MonitorRequest, String> documents,
      Supplier<List<Metric>> ofPlugins,
      Supplier<List<TcpLoop>> loops) {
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
    JsonObject varz = read("VARZ", Map.of());
    Gauges core = new Gauges(prefix.isEmpty() ? "gnatsd" : prefix);
    Gauges own = new Gauges("natrium");
    core(core, own, varz, query);
    core.addTo(all);
    Gauges jetStream = new Gauges(prefix.isEmpty() ? "jetstream" : prefix);
    String detail = query.text("jsz");
    if (!detail.equals("none")) {
      JsonObject jsz = read("JSZ", detail(detail));
      new JetStreamMetrics(jetStream, varz, jsz).add(jsz);
      jetStream.addTo(all);
      new ReplicaMetrics(own, varz.text("server_id")).add(jsz);
    }

    OwnMetrics natrium = new OwnMetrics(own, varz.text("server_id"));
    natrium.plugins(read("PLUGINZ", Map.of()));
    ofPlugins.get().forEach(natrium::add);
    natrium.loops(loops.get());
    natrium.journal(varz.object("journal"));
    own.addTo(all);
    machine
        .scrape(name -> !COSTLY.contains(name) && !name.startsWith(AFTER_COLLECTION))
        .forEach(all::add);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      Gauges process = new Gauges("process");
      process.add("open_fds", Labels.EMPTY, Descriptors.open(system));
      process.addTo(all);
    }
    return text(new MetricSnapshots(all), accept);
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
    clients.connections(varz.number("connections"), accstatz);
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
    links.gateways(read("GATEWAYZ", Map.of()));
    links.leafNodes(read("LEAFZ", Map.of()));
    HealthMetrics.add(gauges, read("HEALTHZ", Map.of()), server);
  }

  private static Map<String, Object> detail(String wanted) {
    long all = Integer.MAX_VALUE;
    return switch (wanted) {
      case "account", "accounts" -> Map.of("limit", all, "accounts", true);
      case "stream", "streams" -> Map.of("limit", all, "streams", true);
      case "" ->
          Map.of(
              "limit",
              all,
              "consumer",
              true,
              "config",
              true,
              "raft",
              true,
              "max_consumers",
              MOST_CONSUMERS);
      case "all", "consumer", "consumers" ->
          Map.of("limit", all, "consumer", true, "config", true, "raft", true);
      default ->
          throw new BadMonitorRequest("jsz is one of none, accounts, streams, consumers and all");
    };
  }

  private JsonObject read(String name, Map<String, Object> options) {
    String text = documents.apply(name, new MonitorRequest(options));
    return JsonObject.read(text.isEmpty() ? "{}" : text);
  }

  private Text text(MetricSnapshots all, String accept) {
    ExpositionFormatWriter writer =
        formats.getOpenMetricsTextFormatWriter().accepts(accept)
            ? formats.getOpenMetricsTextFormatWriter()
            : formats.getPrometheusTextFormatWriter();
    ByteArrayOutputStream out = new ByteArrayOutputStream(1 << 16);
    try {
      writer.write(out, all);
    } catch (IOException e) {
      throw new UncheckedIOException("memory cannot be written to", e);
    }
    return new Text(writer.getContentType(), out.toByteArray());
  }
}
