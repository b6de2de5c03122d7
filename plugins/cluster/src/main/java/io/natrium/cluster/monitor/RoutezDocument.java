package io.natrium.cluster.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.cluster.mesh.ClusterMesh;
import io.natrium.cluster.route.RouteConnection;
import io.natrium.cluster.route.RouteTarget;
import io.natrium.shared.link.InterestLine;
import io.natrium.shared.link.LinkFigures;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.ServerIdentity;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Writes {@code ROUTEZ}: every connection to other servers of the cluster. */
public record RoutezDocument(ServerIdentity server, ClusterMesh mesh) implements MonitorEndpoint {

  @Override
  public String name() {
    return "ROUTEZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    if (request.flag("brief")) {
      writeBrief(out);
      return;
    }
    boolean detail = request.text("subs").equals("detail") || request.flag("subscriptions_detail");
    boolean list = !detail && (isSet(request) || request.flag("subscriptions"));
    Instant now = Instant.now();
    List<RouteConnection> routes = mesh.routes();
    out.beginObject().name("server_id").value(server.id());
    out.name("server_name").value(server.name());
    out.name("now").value(now.toString());
    mesh.options()
        .permissions()
        .ifPresent(
            permissions -> {
              JsonObject own = mesh.ownInfo().fields();
              optional(out, "import", own.members().get("import"));
              optional(out, "export", own.members().get("export"));
            });
    out.name("num_routes").value(routes.size());
    out.name("routes").beginArray();
    for (RouteConnection route : routes) {
      out.beginObject();
      write(route, out);
      if (detail || list) {
        interests(route, detail, out);
      }
      out.optional("account", route.account());
      out.name("compression").value(route.compression().text());
      out.endObject();
    }
    out.endArray().endObject();
  }

  /** Only names the other servers, once each, for a sampler that runs on idle servers too. */
  private void writeBrief(JsonOut out) {
    Set<String> named = new HashSet<>();
    out.beginObject().name("routes").beginArray();
    for (RouteConnection route : mesh.routes()) {
      if (named.add(route.info().id())) {
        out.beginObject().name("remote_id").value(route.info().id());
        out.name("remote_name").value(route.info().name());
        out.name("ip").value(route.channel().peer().host()).endObject();
      }
    }
    out.endArray().endObject();
  }

  private static void optional(JsonOut out, String name, Object value) {
    if (value != null) {
      out.name(name).tree(value);
    }
  }

  private static boolean isSet(MonitorRequest request) {
    return !request.text("subs").isEmpty() && request.flag("subs");
  }

  private static void write(RouteConnection route, JsonOut out) {
    out.name("rid").value(route.id());
    out.name("remote_id").value(route.info().id());
    out.name("remote_name").value(route.info().name());
    out.name("did_solicit").value(route.target().isPresent());
    out.name("is_configured").value(route.target().filter(RouteTarget::explicit).isPresent());
    LinkFigures.writeTimes(route, out);
    optional(out, "import", route.info().fields().members().get("import"));
    optional(out, "export", route.info().fields().members().get("export"));
    LinkFigures.writeTraffic(route, "pending_size", out);
  }

  /** Lists what the other server is interested in. */
  private static void interests(RouteConnection route, boolean detail, JsonOut out) {
    List<InterestLine> interests = route.interests();
    if (interests.isEmpty()) {
      return;
    }
    out.name(detail ? "subscriptions_list_detail" : "subscriptions_list").beginArray();
    for (InterestLine interest : interests) {
      String subject = new String(interest.subject(), UTF_8);
      String group = interest.queue() == null ? "" : new String(interest.queue(), UTF_8);
      if (detail) {
        out.beginObject().name("account").value(interest.account());
        out.name("subject").value(subject).optional("qgroup", group);
        String account = route.account().isEmpty() ? interest.account() + ' ' : "";
        String queue = group.isEmpty() ? "" : ' ' + group;
        out.name("sid").value("R " + account + subject + queue);
        out.name("msgs").value(0).name("cid").value(route.id()).endObject();
      } else {
        out.value(subject);
      }
    }
    out.endArray();
  }
}
