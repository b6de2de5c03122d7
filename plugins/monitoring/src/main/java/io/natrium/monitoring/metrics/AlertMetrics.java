package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** What the alerting rules need and the exporter's metrics do not tell. Pure. */
record AlertMetrics(Gauges gauges, Labels server) {

  /** The options of {@code HEALTHZ} that add the checks which must not fail a probe. */
  static final Map<String, Object> HEALTH_OPTIONS =
      Map.of("details", true, "archives", true, "disk", true, "leaf-remotes-connected", true);

  private static final String EXPIRY = "tls_cert_not_after";

  void problems(JsonObject healthz) {
    for (JsonObject problem : healthz.objects("errors")) {
      // A server that starts or is in lame duck mode names no part.
      gauges.add("health_problem", server.add("part", problem.text("part", "connection")), 1);
    }
  }

  void certificates(JsonObject varz) {
    certificate("client", varz);
    for (String listener : List.of("cluster", "gateway", "leaf", "mqtt", "websocket")) {
      certificate(listener, varz.object(listener));
    }
  }

  private void certificate(String listener, JsonObject options) {
    if (!options.text(EXPIRY).isEmpty()) {
      gauges.add(
          "certificate_expiry_timestamp_seconds",
          server.add("listener", listener),
          Instant.parse(options.text(EXPIRY)).getEpochSecond());
    }
  }

  void gateways(JsonObject varz, JsonObject gatewayz) {
    JsonObject own = varz.object("gateway");
    for (JsonObject remote : own.objects("gateways")) {
      String name = remote.text("name");
      if (!name.equals(own.text("name"))) {
        gauges.add(
            "gateway_connected",
            server.add("remote_gateway_name", name),
            gatewayz.object("outbound_gateways").has(name));
      }
    }
  }

  void drops(JsonObject varz) {
    for (JsonObject stream : varz.object("stream_drops").objects("streams")) {
      Labels labels =
          server.add("account", stream.text("account")).add("stream_name", stream.text("stream"));
      gauges.add("stream_dropped_messages", labels, stream.number("dropped"));
      gauges.add(
          "stream_last_drop_timestamp_seconds",
          labels,
          Instant.parse(stream.text("last")).getEpochSecond());
    }
  }

  /** The meta group has neither an account nor a name. */
  void waits(JsonObject varz) {
    for (JsonObject group : varz.object("replication").objects("waiting")) {
      gauges.add(
          "waiting_for_stores",
          server
              .add("account", group.text("account"))
              .add("stream_name", group.text("stream"))
              .add("servers", String.join(", ", group.texts("servers"))),
          1);
    }
  }

  void streams(JsonObject jsz) {
    for (JsonObject account : jsz.objects("account_details")) {
      for (JsonObject stream : account.objects("stream_detail")) {
        JsonObject config = stream.object("config");
        if (stream.has("standby")) {
          standby(server.add("account", account.text("name")), stream.object("standby"));
        }
        // A stream that discards old messages is meant to be full, so it has no such metric.
        if (config.text("discard").equals("new")) {
          Labels labels =
              server.add("account", account.text("name")).add("stream_name", stream.text("name"));
          usage(labels, stream.object("state").number("messages"), config.number("max_msgs"));
          usage(labels, stream.object("state").number("bytes"), config.number("max_bytes"));
        }
      }
    }
  }

  private void standby(Labels account, JsonObject standby) {
    gauges.add("standby_age_seconds", account, standby.number("age") / 1e9);
    gauges.add("standby_incomplete_streams", account, standby.number("incomplete"));
    gauges.add("standby_aside_streams", account, standby.number("aside"));
  }

  private void usage(Labels stream, long used, long limit) {
    if (limit > 0) {
      gauges.add("stream_usage_ratio", stream, (double) used / limit);
    }
  }
}
