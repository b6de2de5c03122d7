package io.natrium.gateway.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.gateway.link.GatewayConnection;
import io.natrium.gateway.link.Supercluster;
import io.natrium.shared.link.InterestLine;
import io.natrium.shared.link.LinkFigures;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes {@code GATEWAYZ}: the connections to and from other clusters (MON-06).
 *
 * @param address where other clusters are told to connect
 */
public record GatewayzDocument(Supercluster supercluster, HostPort address)
    implements MonitorEndpoint {

  /** Tools read the field, although no account is ever optimistic. */
  private static final int INTEREST_ONLY_THRESHOLD = 1000;

  @Override
  public String name() {
    return "GATEWAYZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    out.beginObject().name("server_id").value(supercluster.serverId());
    out.name("now").value(Instant.now().toString());
    out.name("name").value(supercluster.options().name());
    out.name("host").value(address.host()).name("port").value(address.port());
    out.name("outbound_gateways").beginObject();
    byCluster(supercluster.outbound(), request)
        .forEach(
            (cluster, one) ->
                write(
                    one.get(0),
                    supercluster.options().remote(cluster).isPresent(),
                    request,
                    out.name(cluster)));
    out.endObject().name("inbound_gateways").beginObject();
    byCluster(supercluster.inbound(), request)
        .forEach(
            (cluster, several) -> {
              out.name(cluster).beginArray();
              several.forEach(gateway -> write(gateway, false, request, out));
              out.endArray();
            });
    out.endObject().endObject();
  }

  private static Map<String, List<GatewayConnection>> byCluster(
      List<GatewayConnection> gateways, MonitorRequest request) {
    String wanted = request.text("name");
    return gateways.stream()
        .filter(gateway -> wanted.isEmpty() || wanted.equals(gateway.cluster()))
        .sorted(Comparator.comparingLong(GatewayConnection::id))
        .collect(
            Collectors.groupingBy(GatewayConnection::cluster, TreeMap::new, Collectors.toList()));
  }

  private static void write(
      GatewayConnection gateway, boolean configured, MonitorRequest request, JsonOut out) {
    out.beginObject().name("configured").value(configured);
    out.name("connection")
        .beginObject()
        .name("cid")
        .value(gateway.id())
        .name("kind")
        .value("Gateway");
    LinkFigures.writeTimes(gateway, out);
    LinkFigures.writeTraffic(gateway, "pending_bytes", out);
    out.name("name").value(gateway.serverId());
    gateway
        .encryption()
        .ifPresent(
            tls ->
                out.name("tls_version")
                    .value(tls.version().replace("TLSv", ""))
                    .name("tls_cipher_suite")
                    .value(tls.cipherSuite()));
    out.endObject();
    accounts(gateway, request, out);
    out.endObject();
  }

  private static void accounts(GatewayConnection gateway, MonitorRequest request, JsonOut out) {
    String wanted = request.text("account_name");
    boolean all = wanted.isEmpty() && request.flag("accounts");
    List<String> accounts =
        gateway.accounts().stream().filter(name -> all || name.equals(wanted)).toList();
    if (accounts.isEmpty()) {
      return;
    }
    Map<String, List<InterestLine>> byAccount =
        gateway.interests().stream().collect(Collectors.groupingBy(InterestLine::account));
    out.name("accounts").beginArray();
    for (String account : accounts) {
      List<InterestLine> interests = byAccount.getOrDefault(account, List.of());
      out.beginObject().name("name").value(account).name("interest_mode").value("Interest-Only");
      out.name("interest_only_threshold").value(INTEREST_ONLY_THRESHOLD);
      out.optional("num_subs", interests.size());
      out.optional(
          "num_queue_subs", interests.stream().filter(each -> each.queue() != null).count());
      if (request.flag("subscriptions_detail") && !interests.isEmpty()) {
        details(interests, gateway.id(), out);
      } else if (request.flag("subscriptions")) {
        out.optional(
            "subscriptions_list", interests.stream().map(each -> text(each.subject())).toList());
      }
      out.endObject();
    }
    out.endArray();
  }

  private static void details(List<InterestLine> interests, long connection, JsonOut out) {
    out.name("subscriptions_list_detail").beginArray();
    for (InterestLine interest : interests) {
      out.beginObject()
          .name("subject")
          .value(text(interest.subject()))
          .optional("qgroup", text(interest.queue()));
      out.name("sid").value("").name("msgs").value(0).name("cid").value(connection).endObject();
    }
    out.endArray();
  }

  private static String text(byte[] bytes) {
    return bytes == null ? "" : new String(bytes, UTF_8);
  }
}
