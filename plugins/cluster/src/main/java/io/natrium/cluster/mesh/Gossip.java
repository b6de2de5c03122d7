package io.natrium.cluster.mesh;

import io.natrium.cluster.route.RouteConnection;
import io.natrium.cluster.route.RouteInfo;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.ClusterGossip;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Lets other plugins add to INFO and hear that of the other servers. Thread: any. */
final class Gossip implements ClusterGossip {

  private final OwnInfo ownInfo;
  private final RouteTable table;
  private final RouteDialer dialer;
  private final Map<String, RouteInfo> servers = new HashMap<>();
  private final List<ClusterGossip.Listener> listeners = new CopyOnWriteArrayList<>();

  Gossip(OwnInfo ownInfo, RouteTable table, RouteDialer dialer) {
    this.dialer = dialer;
    this.ownInfo = ownInfo;
    this.table = table;
  }

  @Override
  public Registration say(String field, Object value) {
    Registration added = ownInfo.add(field, value);
    tell(ownInfo.get().fields());
    return () -> {
      added.close();
      tell(ownInfo.get().fields());
    };
  }

  @Override
  public void tell(JsonObject info) {
    table.tell(new RouteInfo(info).frame(), any -> true);
  }

  @Override
  public void tell(String serverId, JsonObject info) {
    table.tell(new RouteInfo(info).frame(), other -> other.id().equals(serverId));
  }

  @Override
  public synchronized Registration listen(ClusterGossip.Listener listener) {
    listeners.add(listener);
    servers.forEach((id, info) -> listener.joined(id, info.fields()));
    return () -> listeners.remove(listener);
  }

  @Override
  public List<String> configuredServers() {
    return dialer.configuredServers();
  }

  synchronized void joined(RouteInfo info) {
    RouteInfo former = servers.put(info.id(), info);
    if (former != null && !Objects.equals(former.exports(), info.exports())) {
      table.all().stream()
          .filter(route -> route.info().id().equals(info.id()))
          .forEach(RouteConnection::repeatInterest);
    }
    listeners.forEach(listener -> listener.joined(info.id(), info.fields()));
  }

  /** A server stays if a new route has come meanwhile, on another loop. */
  synchronized void left(String id) {
    if (!table.knows(id) && servers.remove(id) != null) {
      listeners.forEach(listener -> listener.left(id));
    }
  }

  synchronized CompletableFuture<Void> closing() {
    return CompletableFuture.allOf(
        listeners.stream()
            .map(listener -> listener.closing().toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  synchronized void heard(RouteInfo info) {
    listeners.forEach(listener -> listener.heard(info.fields()));
  }
}
