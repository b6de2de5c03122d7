package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.prometheus.metrics.model.snapshots.Labels;

/** Routes, gateways and leaf nodes. Pure. */
record LinkMetrics(Gauges gauges, String server) {

  private static final double MILLI = 1e-3;

  void routes(JsonObject routez) {
    for (JsonObject route : routez.objects("routes")) {
      Labels labels =
          Labels.of(
              "server_id",
              server,
              "remote_name",
              route.text("remote_name"),
              "rid",
              String.valueOf(route.number("rid")));
      gauges.add("route_rtt_seconds", labels, Times.seconds(route.text("rtt")));
      gauges.add("route_pending_bytes", labels, route.number("pending_size"));
      traffic("route_", labels, route);
    }
  }

  void gateways(JsonObject gatewayz) {
    String own = gatewayz.text("name");
    JsonObject outbound = gatewayz.object("outbound_gateways");
    outbound.members().keySet().forEach(name -> outbound(own, name, outbound.object(name)));
    JsonObject inbound = gatewayz.object("inbound_gateways");
    inbound
        .members()
        .keySet()
        .forEach(name -> inbound.objects(name).forEach(one -> gateway("inbound", own, name, one)));
  }

  private void outbound(String own, String name, JsonObject gateway) {
    gateway("outbound", own, name, gateway);
  }

  private void gateway(String way, String own, String name, JsonObject gateway) {
    JsonObject connection = gateway.object("connection");
    Labels labels =
        Labels.of(
            "gateway_name", own,
            "cid", String.valueOf(connection.number("cid")),
            "remote_gateway_name", name,
            "server_id", server);
    String begin = "gatewayz_" + way + "_gateway_";
    gauges.add(begin + "configured", labels, gateway.flag("configured"));
    begin += "conn_";
    gauges.add(
        begin + "start_time_seconds", labels, Times.millis(connection.text("start")) * MILLI);
    gauges.add(
        begin + "last_activity_seconds",
        labels,
        Times.millis(connection.text("last_activity")) * MILLI);
    gauges.add(begin + "uptime_seconds", labels, Times.seconds(connection.text("uptime")));
    gauges.add(begin + "idle_seconds", labels, Times.seconds(connection.text("idle")));
    gauges.add(begin + "rtt", labels, Times.seconds(connection.text("rtt")));
    gauges.add(begin + "pending_bytes", labels, connection.number("pending_bytes"));
    gauges.add(begin + "subscriptions", labels, connection.number("subscriptions"));
    traffic(begin, labels, connection);
  }

  void leafNodes(JsonObject leafz) {
    gauges.add("leafz_conn_nodes_total", Labels.of("server_id", server), leafz.number("leafnodes"));
    for (JsonObject leaf : leafz.objects("leafs")) {
      String account = leaf.text("account");
      Labels labels =
          Labels.of(
              "server_id",
              server,
              "account",
              account,
              "account_id",
              account,
              "ip",
              leaf.text("ip"),
              "port",
              String.valueOf(leaf.number("port")),
              "name",
              leaf.text("name"));
      gauges.add("leafz_info", labels, 1);
      gauges.add("leafz_conn_rtt", labels, Times.seconds(leaf.text("rtt")));
      gauges.add("leafz_conn_subscriptions_total", labels, leaf.number("subscriptions"));
      traffic("leafz_conn_", labels, leaf);
    }
  }

  private void traffic(String begin, Labels labels, JsonObject connection) {
    for (String amount : new String[] {"in_msgs", "out_msgs", "in_bytes", "out_bytes"}) {
      gauges.add(begin + amount, labels, connection.number(amount));
    }
  }
}
