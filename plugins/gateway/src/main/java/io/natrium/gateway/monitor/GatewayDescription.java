package io.natrium.gateway.monitor;

import io.natrium.gateway.config.GatewayOptions;
import io.natrium.gateway.config.RemoteGateway;
import io.natrium.gateway.link.GatewayConnection;
import io.natrium.gateway.link.RemoteCluster;
import io.natrium.gateway.link.Supercluster;
import io.natrium.shared.link.LinkFigures;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.LinkTraffic;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.transport.Transports;
import java.util.List;

/**
 * The fields about gateways in {@code VARZ} and {@code STATSZ}.
 *
 * @param bound the address of the listener
 */
public record GatewayDescription(Supercluster supercluster, HostPort bound, Transports transports) {

  /** Adds the fields to both documents. */
  public void register(Monitoring monitoring) {
    monitoring.describe("gateway", this::options);
    monitoring.describe("statsz.gateways", this::statistics);
  }

  private void options(JsonOut out) {
    GatewayOptions options = supercluster.options();
    out.beginObject().name("name").value(options.name());
    out.name("host").value(bound.host()).name("port").value(bound.port());
    LinkFigures.writeOptions(options.terms(), options.timing().writes(), transports, out);
    options
        .advertise()
        .ifPresent(
            told -> out.name("advertise").value(told.port() > 0 ? told.toString() : told.host()));
    out.optional("connect_retries", options.timing().connectRetries());
    if (!options.remotes().isEmpty()) {
      out.name("gateways").beginArray();
      options.remotes().forEach(remote -> remote(remote, out));
      out.endArray();
    }
    out.optional("reject_unknown", options.rejectsUnknown()).endObject();
  }

  private void remote(RemoteGateway configured, JsonOut out) {
    List<LinkUrl> urls =
        supercluster.remotes().stream()
            .filter(remote -> remote.name().equals(configured.name()))
            .findFirst()
            .map(RemoteCluster::urls)
            .orElse(configured.urls());
    out.beginObject().name("name").value(configured.name());
    out.optional("urls", urls.stream().map(LinkUrl::toString).toList()).endObject();
  }

  private void statistics(JsonOut out) {
    List<GatewayConnection> outbound = supercluster.outbound();
    if (outbound.isEmpty()) {
      return;
    }
    out.beginArray();
    for (GatewayConnection gateway : outbound) {
      LinkTraffic sent = gateway.traffic();
      List<LinkTraffic> received =
          supercluster.inbound().stream()
              .filter(other -> other.cluster().equals(gateway.cluster()))
              .map(GatewayConnection::traffic)
              .toList();
      out.beginObject().name("gwid").value(gateway.id()).name("name").value(gateway.cluster());
      LinkFigures.writeAmounts("sent", sent.messagesOut(), sent.bytesOut(), out);
      LinkFigures.writeAmounts(
          "received",
          received.stream().mapToLong(LinkTraffic::messagesIn).sum(),
          received.stream().mapToLong(LinkTraffic::bytesIn).sum(),
          out);
      out.name("inbound_connections").value(received.size()).endObject();
    }
    out.endArray();
  }
}
