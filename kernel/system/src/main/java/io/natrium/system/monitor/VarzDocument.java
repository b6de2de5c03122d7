package io.natrium.system.monitor;

import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.ConnectionTable;
import io.natrium.shared.system.ServerView;
import io.natrium.shared.system.TrafficSnapshot;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Writes {@code VARZ}; parts without a plugin are empty or zero. Thread: any but a loop. */
public record VarzDocument(
    ServerHeader header,
    ServerView server,
    Descriptions parts,
    AccountTable accounts,
    ConnectionTable connections,
    ServerStatsDocument stats) {

  private static final double SECOND = 1e9;
  private static final double STANDARD_TLS_SECONDS = 2;

  public void write(MonitorRequest request, JsonOut out) {
    if (request.flag("brief")) {
      writeBrief(out);
      return;
    }
    Instant now = Instant.now();
    ServerView.Settings settings = server.settings();
    Map<String, String> described = parts.descriptions("");
    out.beginObject();
    identity(out, settings);
    limits(out, settings, described);
    for (String part : List.of("cluster", "gateway", "leaf", "mqtt", "websocket", "jetstream")) {
      part(out, part, described, "{}");
    }
    TlsOptions tls = settings.tls().orElse(null);
    out.name("tls_timeout").value(tls == null ? STANDARD_TLS_SECONDS : seconds(tls.timeout()));
    out.name("write_deadline").value(settings.writeDeadline().toNanos());
    out.optional("write_timeout", settings.writeTimeout());
    out.name("start").value(ServerHeader.time(stats.started()));
    out.name("now").value(ServerHeader.time(now));
    out.name("uptime").value(GoDuration.formatSeconds(Duration.between(stats.started(), now)));
    out.name("mem").value(ServerStatsDocument.memory());
    out.name("cores").value(Runtime.getRuntime().availableProcessors());
    out.name("gomaxprocs").value(Runtime.getRuntime().availableProcessors());
    out.name("cpu").value(stats.load());
    traffic(out, described);
    part(out, "http_req_stats", described, "{}");
    configuration(out, settings);
    stats.writeSlowConsumers(out);
    stats.writeStaleConnections(out);
    out.name("disk_io_wait_stats").beginObject();
    for (String nothing : List.of("waiters", "waits", "wait_time", "max_wait_time")) {
      out.name(nothing).value(0);
    }
    out.endObject();
    described.forEach((field, value) -> out.name(field).raw(value));
    out.endObject();
  }

  /** The load alone, for a sampler that runs on idle servers too. It asks no plugin. */
  private void writeBrief(JsonOut out) {
    TrafficSnapshot traffic = server.traffic();
    out.beginObject()
        .name("mem")
        .value(ServerStatsDocument.memory())
        .name("cpu")
        .value(stats.load());
    out.name("connections").value(connections.count());
    out.name("subscriptions").value(accounts.subscriptions());
    amounts(out, traffic, "in", TrafficSnapshot::messagesIn, TrafficSnapshot::bytesIn);
    amounts(out, traffic, "out", TrafficSnapshot::messagesOut, TrafficSnapshot::bytesOut);
    out.endObject();
  }

  /** Writes and removes the description of a field. */
  static void part(JsonOut out, String field, Map<String, String> described, String absent) {
    String value = described.remove(field);
    out.name(field).raw(value == null ? absent : value);
  }

  private void identity(JsonOut out, ServerView.Settings settings) {
    out.name("server_id").value(header.identity().id());
    out.name("server_name").value(header.identity().name());
    out.name("version").value(header.identity().version());
    out.name("natrium").value(header.identity().build());
    out.name("proto").value(1);
    out.optional("git_commit", header.identity().commit());
    out.name("go").value("java" + Runtime.version().feature());
    out.name("host").value(header.host());
    out.name("port").value(settings.port());
    out.optional("auth_required", settings.authRequired());
    TlsOptions tls = settings.tls().orElse(null);
    if (tls != null) {
      out.name("tls_required").value(!settings.allowNonTls());
      out.optional("tls_verify", tls.verify());
      out.optional("tls_ocsp_peer_verify", tls.ocspPeer().verify());
    }
    out.optional("connect_urls", settings.connectUrls());
  }

  private static void limits(
      JsonOut out, ServerView.Settings settings, Map<String, String> described) {
    out.name("max_connections").value(settings.maxConnections());
    out.optional("max_subscriptions", Math.max(0, settings.maxSubscriptions()));
    out.name("ping_interval").value(settings.pingInterval().toNanos());
    out.name("ping_max").value(settings.pingMax());
    part(out, "http_host", described, "\"\"");
    part(out, "http_port", described, "0");
    part(out, "http_base_path", described, "\"\"");
    part(out, "https_port", described, "0");
    out.name("auth_timeout").value(seconds(settings.authTimeout()));
    out.name("max_control_line").value(settings.maxControlLine());
    out.name("max_connect_line").value(settings.maxConnectLine());
    out.name("max_payload").value(settings.maxPayload());
    out.name("max_pending").value(settings.maxPending());
  }

  private void traffic(JsonOut out, Map<String, String> described) {
    TrafficSnapshot traffic = server.traffic();
    out.name("connections").value(connections.count());
    out.name("total_connections").value(connections.total());
    for (String link : List.of("routes", "remotes", "leafnodes")) {
      part(out, link, described, "0");
    }
    amounts(out, traffic, "in", TrafficSnapshot::messagesIn, TrafficSnapshot::bytesIn);
    amounts(out, traffic, "out", TrafficSnapshot::messagesOut, TrafficSnapshot::bytesOut);
    out.name("slow_consumers").value(stats.slowConsumers());
    out.name("stale_connections").value(stats.staleConnections());
    out.name("stalled_clients").value(traffic.stalls());
    out.name("subscriptions").value(accounts.subscriptions());
  }

  private static void amounts(
      JsonOut out,
      TrafficSnapshot traffic,
      String way,
      ToLongFunction<TrafficSnapshot> messages,
      ToLongFunction<TrafficSnapshot> bytes) {
    out.name(way + "_msgs").value(traffic.total(messages));
    out.name(way + "_bytes").value(traffic.total(bytes));
    out.name(way + "_client_msgs").value(messages.applyAsLong(traffic));
    out.name(way + "_client_bytes").value(bytes.applyAsLong(traffic));
  }

  private void configuration(JsonOut out, ServerView.Settings settings) {
    ServerView.Labels labels = header.labels();
    out.name("config_load_time").value(ServerHeader.time(settings.configLoaded()));
    out.name("config_digest").value(settings.configDigest());
    out.optional("tags", labels.tags());
    if (!labels.metadata().isEmpty()) {
      out.name("metadata").beginObject();
      labels.metadata().forEach((name, value) -> out.name(name).value(value));
      out.endObject();
    }
    header.flags(out);
    out.optional("allowed_algorithms", settings.allowedAlgorithms());
    out.name("key_algorithms").values(List.of("ed25519")); // keys of other algorithms are refused
    if (accounts.hasSystem()) {
      out.name("system_account").value(accounts.system().name());
    }
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / SECOND;
  }
}
