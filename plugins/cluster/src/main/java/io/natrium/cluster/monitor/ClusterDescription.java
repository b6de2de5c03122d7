package io.natrium.cluster.monitor;

import io.natrium.cluster.config.ClusterOptions;
import io.natrium.cluster.mesh.ClusterMesh;
import io.natrium.cluster.route.RouteConnection;
import io.natrium.shared.link.LinkFigures;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LinkTraffic;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;

/** The fields about the cluster in {@code VARZ} and {@code STATSZ}. */
public final class ClusterDescription {

  private ClusterDescription() {}

  /** Describes a server that has a name for its cluster, but no routes. */
  public static void register(Monitoring monitoring, String name) {
    monitoring.describe("cluster", out -> out.beginObject().name("name").value(name).endObject());
  }

  /** Describes a server with routes; the port is the one that is bound. */
  public static void register(PluginContext context, ClusterMesh mesh, int port) {
    Monitoring monitoring = context.monitoring();
    monitoring.describe(
        "cluster",
        out -> {
          ClusterOptions options = mesh.options();
          out.beginObject().name("name").value(mesh.clusterName().current());
          out.name("addr").value(options.listen().host()).name("cluster_port").value(port);
          out.optional("urls", options.routes().stream().map(LinkUrl::toString).toList());
          out.optional("pool_size", options.poolSize());
          LinkFigures.writeOptions(
              options.terms(), options.timing().writes(), context.transports(), out);
          out.endObject();
        });
    monitoring.describe("routes", out -> out.value(mesh.routes().size()));
    monitoring.describe("remotes", out -> out.value(mesh.servers()));
    monitoring.describe("statsz.routes", out -> statistics(out, mesh));
  }

  private static void statistics(JsonOut out, ClusterMesh mesh) {
    if (mesh.routes().isEmpty()) {
      return;
    }
    out.beginArray();
    for (RouteConnection route : mesh.routes()) {
      LinkTraffic traffic = route.traffic();
      out.beginObject().name("rid").value(route.id()).name("name").value(route.info().name());
      LinkFigures.writeAmounts("sent", traffic.messagesOut(), traffic.bytesOut(), out);
      LinkFigures.writeAmounts("received", traffic.messagesIn(), traffic.bytesIn(), out);
      out.name("pending").value(traffic.pending()).endObject();
    }
    out.endArray();
  }
}
