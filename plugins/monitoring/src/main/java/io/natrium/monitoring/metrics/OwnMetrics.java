package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.monitor.Metric;
import io.natrium.tcp.api.NettyHost;
import io.prometheus.metrics.model.snapshots.Labels;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Plugins, loops and the journal, which nats-server does not have. Pure. */
record OwnMetrics(Gauges gauges, String server) {

  private static final double NANO = 1e-9;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  void plugins(JsonObject pluginz) {
    for (JsonObject plugin : pluginz.objects("plugins")) {
      Labels labels = Labels.of("server_id", server, "plugin", plugin.text("id"));
      String state = plugin.text("state");
      gauges.add("plugin_failed", labels, state.equals("failed"));
      gauges.add("plugin_state", labels.merge(Labels.of("state", state)), 1);
      gauges.add("plugin_calls", labels, plugin.number("calls"));
      gauges.add("plugin_errors", labels, plugin.number("errors"));
      gauges.add("plugin_seconds", labels, plugin.number("time") * NANO);
      gauges.add("plugin_longest_seconds", labels, plugin.number("longest") * NANO);
      gauges.add("plugin_loop_holds", labels, plugin.number("loop_holds"));
    }
    for (JsonObject refused : pluginz.objects("refused")) {
      gauges.add("plugin_refused", Labels.of("server_id", server, "plugin", refused.text("id")), 1);
    }
  }

  void authenticators(JsonObject logins) {
    for (JsonObject authenticator : logins.objects("authenticators")) {
      gauges.add(
          "authenticator_broken",
          Labels.of("server_id", server, "plugin", authenticator.text("plugin")),
          authenticator.has("fault"));
    }
  }

  void add(Metric metric) {
    Map<String, String> named = new HashMap<>(metric.labels());
    named.put("server_id", server);
    Labels.Builder labels = Labels.builder();
    named.forEach(labels::label);
    gauges.add(metric.name(), labels.build(), metric.value());
  }

  void journal(JsonObject journal) {
    if (journal.members().isEmpty()) {
      return;
    }
    Labels labels = Labels.of("server_id", server);
    for (String amount : List.of("batches", "bytes", "forces", "errors", "adopted_segments")) {
      gauges.add("journal_" + amount, labels, journal.number(amount));
    }
    gauges.add("journal_force_seconds", labels, journal.number("force_time") * NANO);
    gauges.add("journal_longest_force_seconds", labels, journal.number("longest_force") * NANO);
  }

  void loops(List<NettyHost.LoopState> loops) {
    for (int i = 0; i < loops.size(); i++) {
      NettyHost.LoopState loop = loops.get(i);
      Labels labels = Labels.of("server_id", server, "loop", String.valueOf(i));
      gauges.add("loop_connections", labels, loop.connections());
      gauges.add("loop_silent_seconds", labels, loop.silentNanos() * NANO);
      if (loop.threadId() > 0 && THREADS.isThreadCpuTimeSupported()) {
        long busy = Math.max(0, THREADS.getThreadCpuTime(loop.threadId()));
        gauges.add("loop_cpu_seconds", labels, busy * NANO);
      }
    }
  }
}
