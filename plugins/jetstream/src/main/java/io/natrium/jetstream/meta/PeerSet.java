package io.natrium.jetstream.meta;

import io.natrium.spi.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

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

  /**
   * The same servers under the cluster name that they agree on now. One that is offline has no say
   * once no server that is online has the former name.
   */
  public PeerSet relabeled(List<KnownServer> members, Predicate<String> isOnline) {
    boolean isNameInUse =
        members.stream()
            .anyMatch(each -> isOnline.test(each.id()) && each.cluster().equals(cluster));
    List<String> names =
        members.stream()
            .filter(each -> peers.contains(each.id()) && (isNameInUse || isOnline.test(each.id())))
            .map(KnownServer::cluster)
            .distinct()
            .toList();
    return names.size() == 1 ? new PeerSet(names.get(0), peers) : this;
  }

  Map<String, Object> fields() {
    return Map.of("cluster", cluster, "peers", peers);
  }

  static PeerSet read(JsonObject fields) {
    return new PeerSet(fields.text("cluster"), fields.texts("peers"));
  }
}
