package com.example.bridge;

import io.natrium.spi.link.Links;
import java.util.HashMap;
import java.util.Map;

/** The links of this server. Two to one server would deliver each message twice. Thread: any. */
final class Mesh {
  final Links links;
  final String self;
  final BridgeOptions options;
  private final Map<String, Link> byServer = new HashMap<>();

  Mesh(Links links, String self, BridgeOptions options) {
    this.links = links;
    this.self = self;
    this.options = options;
  }

  synchronized boolean reaches(String server) {
    return server.equals(self) || byServer.containsKey(server);
  }

  /**
   * False if the link is needless. Of two, both servers keep the one that the lower id has dialed.
   */
  synchronized boolean join(String server, Link link) {
    Link other = byServer.get(server);
    boolean isPreferred = link.isDialed == (self.compareTo(server) < 0);
    if (server.equals(self) || other != null && (other.isDialed == link.isDialed || !isPreferred)) {
      return false;
    }
    byServer.put(server, link);
    if (other != null) {
      other.close();
    }
    return true;
  }

  synchronized void leave(String server, Link link) {
    byServer.remove(server, link);
  }
}
