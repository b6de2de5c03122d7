package io.natrium.cluster.monitor;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.cluster.mesh.ClusterMesh;
import io.natrium.cluster.route.RouteConnection;
import io.natrium.shared.link.config.LinkAccess;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LinkTraffic;
import io.natrium.spi.link.WriteRule;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;
import java.time.Duration;

/** The fields about the cluster in {@code VARZ} and {@code STATSZ}. */
public final class ClusterDescription {

  private static final double SECOND = 1e9;
  private static final double STANDARD_TLS_SECONDS = 2;

  private ClusterDescription() {}

  /** Describes a server that has a name for its cluster, but no routes. */
  public static void register(Monitoring monitoring, ClusterOptions options, String name) {
    monitoring.describe("cluster", out -> write(out, options, name, 0).endObject());
  }

  /** Describes a server with routes; the port is the one that is bound. */
  public static void register(PluginContext context, ClusterMesh mesh, int port) {
    Monitoring monitoring = context.monitoring();
    monitoring.describe(
        "cluster",
        out -> {
          write(out, mesh.options(), mesh.clusterName().current(), port);
          context
              .transports()
              .byScheme("tcp")
              .flatMap(tcp -> mesh.options().tls().flatMap(tcp::certificateExpiry))
              .ifPresent(end -> out.name("tls_cert_not_after").value(end.toString()));
          out.endObject();
        });
    monitoring.describe("routes", out -> out.value(mesh.routes().size()));
    monitoring.describe("remotes", out -> out.value(mesh.servers()));
    monitoring.describe("statsz.active_servers", out -> out.value(mesh.servers() + 1));
    monitoring.describe("statsz.routes", out -> statistics(out, mesh));
  }

  /** Begins the object and leaves it open. */
  private static JsonOut write(JsonOut out, ClusterOptions options, String name, int port) {
    out.beginObject().optional("name", name);
    if (options.listens()) {
      LinkAccess access = options.access();
      out.name("addr").value(options.listen().host()).name("cluster_port").value(port);
      out.name("auth_timeout").value(seconds(access.timeout()));
    }
    out.optional("urls", options.routes().stream().map(LinkUrl::toString).toList());
    if (options.listens()) {
      double timeout =
          options.tls().map(tls -> seconds(tls.timeout())).orElse(STANDARD_TLS_SECONDS);
      out.name("tls_timeout").value(timeout);
      out.optional("tls_required", options.tls().isPresent());
      out.optional("tls_verify", options.tls().isPresent());
      out.optional("pool_size", options.poolSize());
      WriteRule writes = options.timing().writes();
      writes.deadline().ifPresent(time -> out.name("write_deadline").value(time.toNanos()));
      writes
          .closes()
          .ifPresent(closes -> out.name("write_timeout").value(closes ? "close" : "retry"));
    }
    return out;
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / SECOND;
  }

  private static void statistics(JsonOut out, ClusterMesh mesh) {
    if (mesh.routes().isEmpty()) {
      return;
    }
    out.beginArray();
    for (RouteConnection route : mesh.routes()) {
      LinkTraffic traffic = route.traffic();
      out.beginObject().name("rid").value(route.id()).name("name").value(route.info().name());
      amounts(out, "sent", traffic.messagesOut(), traffic.bytesOut());
      amounts(out, "received", traffic.messagesIn(), traffic.bytesIn());
      out.name("pending").value(traffic.pending()).endObject();
    }
    out.endArray();
  }

  private static void amounts(JsonOut out, String name, long messages, long bytes) {
    out.name(name).beginObject().name("msgs").value(messages).name("bytes").value(bytes);
    out.endObject();
  }
}
