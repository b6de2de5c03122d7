package io.natrium.kernel.monitor;

import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.kernel.options.WriteTimeout;
import io.natrium.kernel.session.Connections;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Writes {@code VARZ}; parts without a plugin are empty or zero. Thread: any but a loop. */
public record VarzDocument(
    ServerHeader header,
    Supplier<ServerFacts> state,
    MonitorRegistry parts,
    Accounts accounts,
    Connections connections,
    Traffic traffic,
    ServerStatsDocument stats) {

  private static final double SECOND = 1e9;
  private static final double STANDARD_TLS_SECONDS = 2;

  public void write(MonitorRequest request, JsonOut out) {
    Instant now = Instant.now();
    ServerOptions options = header.options();
    ServerFacts facts = state.get();
    Map<String, String> described = parts.descriptions("");
    out.beginObject();
    identity(out, options, facts);
    limits(out, options, facts, described);
    for (String part : List.of("cluster", "gateway", "leaf", "mqtt", "websocket", "jetstream")) {
      part(out, part, described, "{}");
    }
    TlsOptions tls = options.listener().tls();
    out.name("tls_timeout").value(tls == null ? STANDARD_TLS_SECONDS : seconds(tls.timeout()));
    out.name("write_deadline").value(options.timing().writeDeadline().toNanos());
    if (options.timing().writeTimeout() != WriteTimeout.DEFAULT) {
      out.name("write_timeout")
          .value(options.timing().writeTimeout().name().toLowerCase(Locale.ROOT));
    }
    out.name("start").value(ServerHeader.time(stats.started()));
    out.name("now").value(ServerHeader.time(now));
    out.name("uptime").value(GoDuration.formatSeconds(Duration.between(stats.started(), now)));
    out.name("mem").value(ServerStatsDocument.memory());
    out.name("cores").value(Runtime.getRuntime().availableProcessors());
    out.name("gomaxprocs").value(Runtime.getRuntime().availableProcessors());
    out.name("cpu").value(stats.load());
    traffic(out, described);
    part(out, "http_req_stats", described, "{}");
    configuration(out, options, facts);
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

  /** Writes and removes the description of a field. */
  static void part(JsonOut out, String field, Map<String, String> described, String absent) {
    String value = described.remove(field);
    out.name(field).raw(value == null ? absent : value);
  }

  private void identity(JsonOut out, ServerOptions options, ServerFacts facts) {
    out.name("server_id").value(header.identity().id());
    out.name("server_name").value(header.identity().name());
    out.name("version").value(header.identity().version());
    out.name("natrium").value(header.identity().build());
    out.name("proto").value(1);
    out.name("go").value("java" + Runtime.version().feature());
    out.name("host").value(header.host());
    out.name("port").value(facts.port());
    out.optional("auth_required", facts.authRequired());
    TlsOptions tls = options.listener().tls();
    if (tls != null) {
      out.name("tls_required").value(!options.listener().allowNonTls());
      out.optional("tls_verify", tls.verify());
      out.optional("tls_ocsp_peer_verify", tls.ocspPeer().verify());
    }
    out.optional("connect_urls", facts.connectUrls());
  }

  private static void limits(
      JsonOut out, ServerOptions options, ServerFacts facts, Map<String, String> described) {
    out.name("max_connections").value(options.limits().maxConnections());
    out.optional("max_subscriptions", Math.max(0, options.limits().maxSubscriptions()));
    out.name("ping_interval").value(options.timing().pingInterval().toNanos());
    out.name("ping_max").value(options.timing().pingMax());
    part(out, "http_host", described, "\"\"");
    part(out, "http_port", described, "0");
    part(out, "http_base_path", described, "\"\"");
    part(out, "https_port", described, "0");
    out.name("auth_timeout").value(seconds(facts.authTimeout()));
    out.name("max_control_line").value(options.limits().maxControlLine());
    out.name("max_payload").value(options.limits().maxPayload());
    out.name("max_pending").value(options.limits().maxPending());
  }

  private void traffic(JsonOut out, Map<String, String> described) {
    out.name("connections").value(connections.count());
    out.name("total_connections").value(connections.total());
    for (String link : List.of("routes", "remotes", "leafnodes")) {
      part(out, link, described, "0");
    }
    amounts(out, "in", Traffic::messagesIn, Traffic::bytesIn);
    amounts(out, "out", Traffic::messagesOut, Traffic::bytesOut);
    out.name("slow_consumers").value(stats.slowConsumers());
    out.name("stale_connections").value(stats.staleConnections());
    out.name("stalled_clients").value(traffic.stalls());
    out.name("subscriptions").value(accounts.subscriptions());
  }

  private void amounts(
      JsonOut out, String way, ToLongFunction<Traffic> messages, ToLongFunction<Traffic> bytes) {
    out.name(way + "_msgs").value(traffic.total(messages));
    out.name(way + "_bytes").value(traffic.total(bytes));
    out.name(way + "_client_msgs").value(messages.applyAsLong(traffic));
    out.name(way + "_client_bytes").value(bytes.applyAsLong(traffic));
  }

  private void configuration(JsonOut out, ServerOptions options, ServerFacts facts) {
    out.name("config_load_time").value(ServerHeader.time(facts.configLoaded()));
    out.name("config_digest").value(facts.configDigest());
    out.optional("tags", options.identity().tags());
    if (!options.identity().metadata().isEmpty()) {
      out.name("metadata").beginObject();
      options.identity().metadata().forEach((name, value) -> out.name(name).value(value));
      out.endObject();
    }
    header.flags(out);
    if (accounts.hasSystem()) {
      out.name("system_account").value(accounts.system().name());
    }
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / SECOND;
  }
}
