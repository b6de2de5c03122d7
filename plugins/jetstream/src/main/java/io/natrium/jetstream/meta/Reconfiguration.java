package io.natrium.jetstream.meta;

import io.natrium.spi.json.JsonObject;
import java.util.List;
import java.util.Map;

/**
 * A change of the servers of a stream that is under way (JSC-29). Immutable.
 *
 * @param since when it began, in ns since 1970
 * @param isMove true for a move, false for a scale or the replacement of a peer
 * @param target the servers that have the stream at the end
 * @param origin the servers to which a cancellation returns
 * @param originConfig has the replicas and the placement to which a cancellation returns
 * @param dropped the servers of the origin that an earlier target of this change has left out
 */
public record Reconfiguration(
    long since,
    boolean isMove,
    PeerSet target,
    PeerSet origin,
    AssignedConfig originConfig,
    List<String> dropped) {

  public Reconfiguration {
    dropped = List.copyOf(dropped);
  }

  /** Whether a server has been wanted throughout, so that no leader has gone on without it. */
  public boolean hasKept(String peer) {
    return origin.peers().contains(peer)
        && target.peers().contains(peer)
        && !dropped.contains(peer);
  }

  List<String> droppedSoFar() {
    return origin.peers().stream().filter(peer -> !hasKept(peer)).toList();
  }

  Map<String, Object> fields() {
    return Map.of(
        "since",
        since,
        "move",
        isMove,
        "target",
        target.fields(),
        "origin",
        origin.fields(),
        "origin_config",
        originConfig.json(),
        "dropped",
        dropped);
  }

  static Reconfiguration read(JsonObject fields) {
    return new Reconfiguration(
        fields.number("since"),
        fields.flag("move"),
        PeerSet.read(fields.object("target")),
        PeerSet.read(fields.object("origin")),
        AssignedConfig.read(fields.text("origin_config")),
        fields.texts("dropped"));
  }
}
