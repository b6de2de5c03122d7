package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.prometheus.metrics.model.snapshots.Labels;

/** Whether the server works. Pure. */
final class HealthMetrics {

  private HealthMetrics() {}

  static void add(Gauges gauges, String name, JsonObject healthz, String server) {
    Labels labels = Labels.of("server_id", server);
    String status = healthz.text("status");
    boolean well = status.equals("ok");
    gauges.add(name + "_status", labels, !well); // as the exporter has it: 0 is well
    gauges.add(name + "_status_value", labels.merge(Labels.of("value", status)), well);
  }
}
