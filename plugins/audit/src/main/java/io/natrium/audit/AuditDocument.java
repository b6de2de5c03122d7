package io.natrium.audit;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The document {@code AUDITZ}, and the plugin's metrics. Thread: any. */
record AuditDocument(RecordFormat format, Backlog backlog, TrailWriter writer)
    implements MonitorEndpoint {

  @Override
  public String name() {
    return "AUDITZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    out.beginObject().name("pending").value(backlog.size()).name("lost").value(backlog.lost());
    if (backlog.lastLoss() > 0) {
      out.name("last_loss").value(Instant.ofEpochMilli(backlog.lastLoss()).toString());
    }
    out.optional("error", writer.problem()).endObject();
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    metrics.add(new Metric("audit_pending_records", Map.of(), backlog.size()));
    metrics.add(new Metric("audit_pending_age_seconds", Map.of(), age(backlog.oldest())));
    metrics.add(new Metric("audit_lost_events", Map.of(), (double) backlog.lost()));
    if (backlog.lastLoss() > 0) {
      metrics.add(
          new Metric("audit_last_loss_timestamp_seconds", Map.of(), backlog.lastLoss() / 1000.0));
    }
    return metrics;
  }

  private double age(long time) {
    return Math.max(0, format.now() - time) / 1000.0;
  }
}
