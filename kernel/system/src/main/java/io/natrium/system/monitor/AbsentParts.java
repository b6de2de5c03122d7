package io.natrium.system.monitor;

import io.natrium.shared.system.DocumentRegistry;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.ServerIdentity;
import java.time.Instant;

/** Empty documents about parts that only plugins bring, which then replace them. */
public final class AbsentParts {

  private AbsentParts() {}

  public static void provide(DocumentRegistry documents, ServerIdentity server) {
    documents.provide("ROUTEZ", (request, out) -> routes(out, server));
    documents.provide("GATEWAYZ", (request, out) -> gateways(out, server));
    documents.provide("LEAFZ", (request, out) -> leafNodes(out, server));
    documents.provide("JSZ", (request, out) -> jetStream(request, out, server));
    documents.provide("RAFTZ", (request, out) -> out.beginObject().endObject());
  }

  private static void routes(JsonOut out, ServerIdentity server) {
    out.beginObject().name("server_id").value(server.id());
    out.name("server_name").value(server.name());
    out.name("now").value(Instant.now().toString());
    out.name("num_routes").value(0);
    out.name("routes").beginArray().endArray().endObject();
  }

  private static void gateways(JsonOut out, ServerIdentity server) {
    out.beginObject().name("server_id").value(server.id());
    out.name("now").value(Instant.now().toString());
    out.name("outbound_gateways").beginObject().endObject();
    out.name("inbound_gateways").beginObject().endObject().endObject();
  }

  private static void leafNodes(JsonOut out, ServerIdentity server) {
    out.beginObject().name("server_id").value(server.id());
    out.name("now").value(Instant.now().toString());
    out.name("leafnodes").value(0);
    out.name("leafs").beginArray().endArray().endObject();
  }

  private static void jetStream(MonitorRequest request, JsonOut out, ServerIdentity server) {
    if (request.flag(MonitorRequest.ACCOUNT_ALONE)) {
      throw new BadMonitorRequest("jetstream not enabled");
    }
    if (request.flag("leader_only")) {
      return; // the meta leader alone answers
    }
    out.beginObject();
    zeros(out, "memory", "storage", "reserved_memory", "reserved_storage", "accounts", "ha_assets");
    out.name("api").beginObject();
    zeros(out, "level", "total", "errors");
    out.endObject();
    out.name("server_id").value(server.id());
    out.name("now").value(Instant.now().toString());
    out.name("disabled").value(true);
    out.name("config").beginObject();
    zeros(out, "max_memory", "max_storage");
    out.endObject();
    zeros(out, "streams", "consumers", "messages", "bytes", "total");
    out.endObject();
  }

  private static void zeros(JsonOut out, String... names) {
    for (String name : names) {
      out.name(name).value(0);
    }
  }
}
