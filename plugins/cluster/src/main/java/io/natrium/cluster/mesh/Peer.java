package io.natrium.cluster.mesh;

import io.natrium.cluster.route.RouteConnection;
import io.natrium.cluster.route.RouteInfo;
import io.natrium.spi.memory.HeapMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Another server with its connections. Guarded by the lock of the {@link RouteTable}. */
final class Peer {

  private static final int MAX_UNTOLD = 256;

  /** Bytes of a waiting INFO beside its text. */
  private static final long FRAME_OVERHEAD = 28;

  private final RouteInfo info;
  private final HeapMeter heap;
  private RouteConnection[] pool;
  private final Map<String, RouteConnection> byAccount = new HashMap<>();
  private final Set<RouteConnection> confirmed = new HashSet<>();

  /** The connection that carries INFO, so that they stay in order; null while they wait. */
  private RouteConnection speaker;

  private List<byte[]> untold = new ArrayList<>();

  Peer(RouteInfo info, int poolSize, HeapMeter heap) {
    this.info = info;
    this.heap = heap;
    this.pool = new RouteConnection[poolSize];
  }

  /** What the server has said of itself at first. */
  RouteInfo info() {
    return info;
  }

  /** Makes room for a server that has come again with a larger pool. */
  void grow(int poolSize) {
    if (poolSize > pool.length) {
      pool = Arrays.copyOf(pool, poolSize);
    }
  }

  int poolSize() {
    return pool.length;
  }

  /** The first free place in the pool, -1 for none. */
  int freeIndex() {
    for (int i = 0; i < pool.length; i++) {
      if (pool[i] == null) {
        return i;
      }
    }
    return -1;
  }

  RouteConnection at(String account, int index) {
    return account.isEmpty() ? pool[index] : byAccount.get(account);
  }

  void put(RouteConnection route, int index) {
    if (route.account().isEmpty()) {
      pool[index] = route;
    } else {
      byAccount.put(route.account(), route);
    }
  }

  /** Removes a connection; false if it had no place. */
  boolean remove(RouteConnection route) {
    confirmed.remove(route);
    if (route == speaker) {
      speaker = routes().stream().filter(confirmed::contains).findFirst().orElse(null);
    }
    if (!route.account().isEmpty()) {
      return byAccount.remove(route.account(), route);
    }
    for (int i = 0; i < pool.length; i++) {
      if (pool[i] == route) {
        pool[i] = null;
        return true;
      }
    }
    return false;
  }

  void confirm(RouteConnection route) {
    if (!routes().contains(route)) {
      return; // another one has replaced it
    }
    confirmed.add(route);
    if (speaker == null) {
      speakThrough(route);
    }
  }

  private void speakThrough(RouteConnection route) {
    speaker = route;
    untold.forEach(route::tell);
    dropUntold();
  }

  /** Forgets the INFO that waits, and takes it out of the budget. */
  void dropUntold() {
    heap.add(-untold.stream().mapToLong(Peer::weight).sum());
    untold = new ArrayList<>(); // a cleared list would keep its array
  }

  private static long weight(byte[] frame) {
    return FRAME_OVERHEAD + frame.length;
  }

  /**
   * Sends an INFO. It waits for a connection that the server has confirmed, because that discards
   * one of two that have crossed, with all that was sent over it.
   */
  void tell(byte[] frame) {
    if (speaker != null) {
      speaker.tell(frame);
      return;
    }
    untold.add(frame);
    boolean isFull = heap.add(weight(frame)) > heap.limit() || untold.size() == MAX_UNTOLD;
    if (isFull) { // a server that is slow to confirm must not lose its route
      speakThrough(routes().get(0));
    }
  }

  boolean isConfirmed(RouteConnection route) {
    return confirmed.contains(route);
  }

  boolean has(String account) {
    return byAccount.containsKey(account);
  }

  /** All connections, those of the pool first. */
  List<RouteConnection> routes() {
    List<RouteConnection> all = new ArrayList<>();
    Arrays.stream(pool).filter(Objects::nonNull).forEach(all::add);
    all.addAll(byAccount.values());
    return all;
  }
}
