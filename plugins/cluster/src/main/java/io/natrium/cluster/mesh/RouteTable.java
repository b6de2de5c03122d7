package io.natrium.cluster.mesh;

import io.natrium.cluster.route.Mesh.Admission;
import io.natrium.cluster.route.Mesh.Admission.Admitted;
import io.natrium.cluster.route.Mesh.Admission.Refused;
import io.natrium.cluster.route.RouteConnection;
import io.natrium.cluster.route.RouteInfo;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The connections to other servers by server. Every server is connected by a pool, and by one more
 * connection for each account that has its own. Thread: any; the lock covers map operations.
 */
final class RouteTable {

  private static final Refused DUPLICATE = new Refused("Duplicate Route", "");

  private final String serverId;
  private final String serverName;
  private final HeapMeter untold;
  private final Map<String, Peer> peers = new LinkedHashMap<>();

  RouteTable(String serverId, String serverName, MemoryBudget memory) {
    this.serverId = serverId;
    this.serverName = serverName;
    this.untold = memory.meter("route_gossip", HeapMeter.Kind.TRANSIENT, memory.total() / 64);
  }

  /** Finds a place for a connection whose server has said who it is. */
  synchronized Admission enter(RouteConnection route, PoolRule rule) {
    RouteInfo info = route.info();
    String account = route.account();
    if (info.id().equals(serverId)) {
      return DUPLICATE;
    } else if (info.id().isEmpty()) {
      return new Refused("Protocol Violation", "the server has no id");
    } else if (route.target().isEmpty() && info.name().equals(serverName)) {
      return new Refused("Duplicate Server Name", "");
    }
    boolean pooled = rule.size() > 0 && info.poolSize() > 0;
    if (!account.isEmpty()) {
      if (!pooled) {
        return new Refused(
            "Protocol Violation",
            "Not possible to have a dedicated route for account \""
                + account
                + "\" between those servers");
      } else if (!rule.dedicated().contains(account)) {
        return new Refused("Protocol Violation", "No route for account \"" + account + '"');
      }
    }
    int size = pooled ? Math.max(rule.size(), info.poolSize()) : 1;
    Peer peer = peers.get(info.id());
    if (peer != null) {
      peer.grow(size);
    }
    int index = !account.isEmpty() ? 0 : index(route, peer);
    if (index < 0) {
      return DUPLICATE;
    } else if (index >= size) {
      return new Refused(
          "Protocol Violation", "Invalid route pool index: " + index + " - pool size is " + size);
    }
    if (peer != null && !makeRoom(peer, route, index)) {
      return DUPLICATE;
    }
    if (peer == null) {
      peer = new Peer(info, size, untold);
      peers.put(info.id(), peer);
    }
    peer.put(route, index);
    return new Admitted(
        index,
        !pooled ? all -> true : account.isEmpty() ? rule.accountsAt(index) : account::equals);
  }

  /** Whoever opens a connection chooses its place. */
  private static int index(RouteConnection route, Peer peer) {
    if (route.target().isEmpty()) {
      return route.info().poolIndex();
    }
    return peer == null ? 0 : peer.freeIndex();
  }

  /**
   * Takes the place of a connection that the other server no longer knows, or has not seen yet. Two
   * that cross, since both servers opened one at once, are told apart by the ids of the servers, so
   * that both close the same one.
   */
  private boolean makeRoom(Peer peer, RouteConnection route, int index) {
    RouteConnection former = peer.at(route.account(), index);
    if (former == null) {
      return true;
    }
    boolean crossing = former.target().isPresent() && !peer.isConfirmed(former);
    boolean keeps =
        route.target().isPresent() || (crossing && serverId.compareTo(peer.info().id()) < 0);
    if (!keeps) {
      peer.remove(former);
      former.close("Duplicate Route");
    }
    return !keeps;
  }

  synchronized void confirm(RouteConnection route) {
    Peer peer = peers.get(route.info().id());
    if (peer != null) {
      peer.confirm(route);
    }
  }

  /** Sends an INFO to each of the chosen servers. */
  synchronized void tell(byte[] frame, Predicate<RouteInfo> choice) {
    List.copyOf(peers.values()).stream()
        .filter(peer -> choice.test(peer.info()))
        .forEach(peer -> peer.tell(frame));
  }

  /** Removes a connection; true if it was the last one to its server. */
  synchronized boolean leave(RouteConnection route) {
    RouteInfo info = route.info();
    Peer peer = info == null ? null : peers.get(info.id());
    if (peer == null || !peer.remove(route) || !peer.routes().isEmpty()) {
      return false;
    }
    peers.remove(info.id());
    peer.dropUntold();
    return true;
  }

  /**
   * What another connection to a server would be for: an account, or the pool if that is empty.
   *
   * @return empty if nothing is missing
   */
  synchronized Optional<String> missing(String id, PoolRule rule) {
    Peer peer = peers.get(id);
    if (peer == null || peer.freeIndex() >= 0) {
      return Optional.of("");
    }
    boolean pooled = rule.size() > 0 && peer.info().poolSize() > 0;
    return pooled
        ? rule.dedicated().stream().filter(account -> !peer.has(account)).findFirst()
        : Optional.empty();
  }

  synchronized boolean knows(String id) {
    return peers.containsKey(id);
  }

  /** One connection to each server, for what concerns the server as a whole. */
  synchronized List<RouteConnection> oneOfEach() {
    return peers.values().stream().map(peer -> peer.routes().get(0)).toList();
  }

  synchronized List<RouteConnection> all() {
    List<RouteConnection> all = new ArrayList<>();
    peers.values().forEach(peer -> all.addAll(peer.routes()));
    return all;
  }

  /** How many servers are connected. */
  synchronized int servers() {
    return peers.size();
  }
}
