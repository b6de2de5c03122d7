package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.prometheus.metrics.model.snapshots.Labels;

/** The meta group and the replicated streams of {@code JSZ}, as this server sees them. Pure. */
record ReplicaMetrics(Gauges gauges, String server, String serverName) {
  private static final double NANO = 1e-9;

  void add(JsonObject jsz) {
    Labels labels = Labels.of("server_id", server);
    if (!jsz.has("meta_cluster")) {
      return;
    }
    group("meta", jsz.object("meta_cluster"), labels);
    for (JsonObject account : jsz.objects("account_details")) {
      for (JsonObject stream : account.objects("stream_detail")) {
        Labels of =
            labels.add("account_id", account.text("id")).add("stream_name", stream.text("name"));
        group("stream", stream.object("cluster"), of);
      }
    }
  }

  private void group(String kind, JsonObject group, Labels labels) {
    gauges.add(kind + "_has_leader", labels, !group.text("leader").isEmpty());
    for (JsonObject replica : group.objects("replicas")) {
      Labels of = labels.add("replica", replica.text("name"));
      gauges.add(kind + "_replica_offline", of, replica.flag("offline"));
      if (group
          .text("leader")
          .equals(serverName)) { // a follower does not know how far the others are
        gauges.add(kind + "_replica_current", of, replica.flag("current"));
        gauges.add(kind + "_replica_lag", of, replica.number("lag"));
        gauges.add(kind + "_replica_silent_seconds", of, replica.number("active") * NANO);
      }
    }
  }
}
