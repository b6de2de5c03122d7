package io.natrium.gateway.link;

import io.natrium.gateway.config.GatewayOptions;
import io.natrium.shared.link.ServerFields;
import io.natrium.spi.Registration;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.plugin.ServerIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * This server and the others of its cluster. They tell each other where they take gateways, and
 * which clusters they have reached. Thread: any.
 */
final class OwnCluster implements ClusterGossip.Listener {

  private record Member(String name, String url) {}

  private final Supercluster supercluster;
  private final ServerIdentity server;
  private final Map<String, Member> members = new ConcurrentHashMap<>();
  private volatile HostPort address;
  private volatile Optional<ClusterGossip> gossip = Optional.empty();
  private List<Registration> registrations = List.of();

  OwnCluster(Supercluster supercluster, ServerIdentity server) {
    this.supercluster = supercluster;
    this.server = server;
  }

  /** Sets where other clusters are told to connect. */
  void address(HostPort told) {
    address = told;
  }

  /**
   * Follows the routes of this server, which come and go with their plugin. Thread: the control
   * thread.
   */
  void follow(Optional<ClusterGossip> routes) {
    registrations.forEach(Registration::close);
    members.clear();
    gossip = routes;
    registrations =
        routes
            .map(now -> List.of(now.say("gateway_url", address.toString()), now.listen(this)))
            .orElse(List.of());
  }

  @Override
  public void joined(String serverId, JsonObject info) {
    members.put(serverId, new Member(info.text("server_name"), info.text("gateway_url")));
    supercluster.memberJoined(serverId);
  }

  @Override
  public void left(String serverId) {
    members.remove(serverId);
    supercluster.memberLeft();
  }

  @Override
  public void heard(JsonObject info) {
    GatewayInfo told = new GatewayInfo(info);
    if (told.command() == GatewayInfo.GOSSIP) {
      supercluster.heardOf(told.cluster(), told.urls());
    }
  }

  /** Names a cluster to the other servers. */
  void tellOf(RemoteCluster remote) {
    gossip.ifPresent(routes -> routes.tell(gossipOf(remote)));
  }

  /** Names a cluster to one of them. */
  void tellOf(RemoteCluster remote, String serverId) {
    gossip.ifPresent(routes -> routes.tell(serverId, gossipOf(remote)));
  }

  /** With the bare id, a server would take the INFO for one about this server. */
  private JsonObject gossipOf(RemoteCluster remote) {
    return GatewayInfo.gossip("GW" + server.id(), remote.name(), remote.urls()).fields();
  }

  boolean hasServerNamed(String name) {
    return !name.isEmpty()
        && (name.equals(server.name())
            || members.values().stream().anyMatch(member -> member.name().equals(name)));
  }

  /** What this server says of itself to other clusters. */
  GatewayInfo info() {
    GatewayOptions options = supercluster.options();
    Map<String, Object> fields =
        ServerFields.of(server, address, options.terms(), supercluster.profile());
    fields.put("gateway", options.name());
    fields.put(
        "gateway_urls",
        Stream.concat(Stream.of(address.toString()), members.values().stream().map(Member::url))
            .filter(url -> !url.isEmpty())
            .distinct()
            .toList());
    fields.put("gateway_url", address.toString());
    fields.put("gateway_nrp", true);
    fields.put("gateway_iom", true);
    fields.put("go", fields.get("go") + GatewayInfo.NAMES_DOMAINS);
    List<String> domains = supercluster.domains().own().stream().sorted().toList();
    if (!domains.isEmpty()) {
      fields.put(GatewayInfo.DOMAINS, domains);
    }
    return new GatewayInfo(new JsonObject(fields));
  }
}
