package io.natrium.monitoring.metrics;

import io.natrium.spi.json.JsonObject;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.HashMap;
import java.util.Map;

/** Connections and accounts. Pure. */
record ClientMetrics(Gauges gauges, String server) {

  private static final double MILLIS = 1e3;
  private static final double MICROS = 1e6;
  private static final long PAGE = 1024;

  /** Sums over all connections. */
  void connections(long count, JsonObject accstatz) {
    Labels labels = Labels.of("server_id", server);
    Map<String, Long> sums =
        new HashMap<>(
            Map.of("num_connections", count, "total", count, "offset", 0L, "limit", PAGE));
    for (JsonObject account : accstatz.objects("account_statz")) {
      account
          .object("totals")
          .members()
          .forEach((name, value) -> sums.merge(name, (Long) value, Long::sum));
    }
    sums.forEach((name, sum) -> gauges.add("connz_" + name, labels, sum));
  }

  /** Each connection by itself. */
  void details(JsonObject connz) {
    for (JsonObject one : connz.objects("connections")) {
      String account = one.text("account");
      Labels labels =
          Labels.of(
              "server_id", server,
              "cid", String.valueOf(one.number("cid")),
              "kind", one.text("kind"),
              "type", one.text("type"),
              "ip", one.text("ip"),
              "port", String.valueOf(one.number("port")),
              "name", one.text("name"),
              "name_tag", one.text("name_tag"),
              "account", account,
              "account_id", account,
              "lang", one.text("lang"),
              "version", one.text("version"),
              "tls_version", one.text("tls_version"),
              "tls_cipher_suite", one.text("tls_cipher_suite"));
      for (String amount :
          new String[] {
            "pending_bytes", "subscriptions", "in_bytes", "out_bytes", "in_msgs", "out_msgs"
          }) {
        gauges.add("connz_" + amount, labels, one.number(amount));
      }
      gauges.add("connz_start", labels, Times.millis(one.text("start")));
      gauges.add("connz_last_activity", labels, Times.millis(one.text("last_activity")));
      gauges.add("connz_rtt", labels, Times.seconds(one.text("rtt")) * MICROS);
      gauges.add("connz_uptime", labels, Times.seconds(one.text("uptime")) * MILLIS);
      gauges.add("connz_idle", labels, Times.seconds(one.text("idle")) * MILLIS);
    }
  }

  void accounts(JsonObject accstatz) {
    for (JsonObject one : accstatz.objects("account_statz")) {
      String account = one.text("acc");
      Labels labels =
          Labels.of(
              "server_id", server,
              "account", account,
              "account_id", account,
              "account_name", one.text("name"));
      gauges.add("accstatz_current_connections", labels, one.number("conns"));
      gauges.add("accstatz_total_connections", labels, one.number("total_conns"));
      gauges.add("accstatz_subscriptions", labels, one.number("num_subscriptions"));
      gauges.add("accstatz_leaf_nodes", labels, one.number("leafnodes"));
      gauges.add("accstatz_sent_messages", labels, one.object("sent").number("msgs"));
      gauges.add("accstatz_sent_bytes", labels, one.object("sent").number("bytes"));
      gauges.add("accstatz_received_messages", labels, one.object("received").number("msgs"));
      gauges.add("accstatz_received_bytes", labels, one.object("received").number("bytes"));
      gauges.add("accstatz_slow_consumers", labels, one.number("slow_consumers"));
    }
  }

  /** One account with its limits. */
  void account(JsonObject accountz) {
    JsonObject account = accountz.object("account_detail");
    Labels labels =
        Labels.of(
            "server_id", server,
            "account_id", account.text("account_name"),
            "account_name", account.text("name_tag"));
    for (String amount :
        new String[] {"client_connections", "leafnode_connections", "subscriptions"}) {
      gauges.add("accountz_" + amount, labels, account.number(amount));
    }
    for (String fact : new String[] {"is_system", "expired", "complete", "jetstream_enabled"}) {
      gauges.add("accountz_" + fact, labels, account.flag(fact));
    }
    JsonObject limits = account.object("decoded_jwt").object("nats").object("limits");
    for (String limit :
        new String[] {"subs", "data", "payload", "imports", "exports", "conn", "leaf"}) {
      gauges.add("accountz_limit_" + limit, labels, limits.number(limit));
    }
    gauges.add("accountz_limit_wildcards", labels, limits.flag("wildcards"));
  }
}
