package io.natrium.leafnode.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.leafnode.link.LeafConnection;
import io.natrium.leafnode.link.LocalServer;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkTraffic;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Writes {@code LEAFZ}: the leaf node connections of both sides (MON-07). Thread: any but a loop.
 */
public record LeafzDocument(LocalServer server) implements MonitorEndpoint {

  @Override
  public String name() {
    return "LEAFZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    String account = request.text("account");
    List<LeafConnection> shown =
        server.table().established().stream()
            .filter(one -> account.isEmpty() || account.equals(one.grant().account()))
            .toList();
    out.beginObject().name("server_id").value(server.context().server().id());
    out.name("now").value(Instant.now().toString());
    out.name("leafnodes").value(shown.size()).name("leafs").beginArray();
    shown.forEach(one -> write(one, request.flag("subscriptions"), out));
    out.endArray().endObject();
  }

  private static void write(LeafConnection leaf, boolean subscriptions, JsonOut out) {
    LinkTraffic traffic = leaf.traffic();
    out.beginObject().name("id").value(leaf.id()).name("name").value(leaf.peer().name());
    out.name("is_spoke").value(leaf.peer().role() == LinkRole.HUB);
    out.optional("is_isolated", leaf.peer().isolated());
    out.name("account").value(leaf.grant().account());
    out.name("ip").value(leaf.channel().peer().host());
    out.name("port").value(leaf.channel().peer().port());
    out.name("rtt")
        .value(
            GoDuration.format(Duration.ofNanos(leaf.roundTrip()).truncatedTo(ChronoUnit.MICROS)));
    out.name("in_msgs").value(traffic.messagesIn()).name("out_msgs").value(traffic.messagesOut());
    out.name("in_bytes").value(traffic.bytesIn()).name("out_bytes").value(traffic.bytesOut());
    out.name("subscriptions").value(traffic.subscriptions());
    if (subscriptions) {
      out.optional(
          "subscriptions_list",
          leaf.interests().stream().map(one -> new String(one.subject(), UTF_8)).toList());
    }
    out.name("compression")
        .value(leaf.compression().text())
        .optional("websocket", leaf.isWebsocket());
    if (!leaf.grant().proxy().isEmpty()) {
      out.name("proxy").beginObject().name("key").value(leaf.grant().proxy()).endObject();
    }
    out.endObject();
  }
}
