package io.natrium.jetstream.meta;

import io.natrium.spi.json.JsonObject;
import java.util.List;
import java.util.Map;

/**
 * Servers of one cluster. Immutable.
 *
 * @param cluster name of the cluster
 * @param peers their ids; the first is the preferred leader
 */
public record PeerSet(String cluster, List<String> peers) {

  public PeerSet {
    peers = List.copyOf(peers);
  }

  Map<String, Object> fields() {
    return Map.of("cluster", cluster, "peers", peers);
  }

  static PeerSet read(JsonObject fields) {
    return new PeerSet(fields.text("cluster"), fields.texts("peers"));
  }
}
