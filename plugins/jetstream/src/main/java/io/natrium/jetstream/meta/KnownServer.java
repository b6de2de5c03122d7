package io.natrium.jetstream.meta;

import io.natrium.jetstream.peer.Peer;
import io.natrium.spi.json.JsonObject;
import java.util.List;
import java.util.Map;

/**
 * A server that is or was a member of the meta group. Immutable.
 *
 * @param name its {@code server_name}
 * @param cluster name of its cluster
 * @param tags its {@code server_tags} in lower case
 * @param removed when an operator removed it, in ms since 1970; 0 for a member
 */
public record KnownServer(String name, String cluster, List<String> tags, long removed) {

  public KnownServer {
    tags = List.copyOf(tags);
  }

  /** A member as its heartbeat describes it. */
  public static KnownServer of(Peer peer) {
    return new KnownServer(peer.name(), peer.cluster(), peer.tags(), 0);
  }

  public String id() {
    return Peer.idOf(name);
  }

  public boolean isMember() {
    return removed == 0;
  }

  public KnownServer removedAt(long millis) {
    return new KnownServer(name, cluster, tags, millis);
  }

  Map<String, Object> fields() {
    return Map.of("name", name, "cluster", cluster, "tags", tags, "removed", removed);
  }

  static KnownServer read(JsonObject fields) {
    return new KnownServer(
        fields.text("name"),
        fields.text("cluster"),
        fields.texts("tags"),
        fields.number("removed"));
  }
}
