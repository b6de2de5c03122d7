package io.natrium.jetstream.meta;

import io.natrium.spi.json.JsonObject;
import java.util.Map;

/**
 * A change of the servers of a stream that is under way (JSC-29). Immutable.
 *
 * @param since when it began, in ns since 1970
 * @param isMove true for a move, false for a scale or the replacement of a peer
 * @param target the servers that have the stream at the end
 * @param origin the servers to which a cancellation returns
 * @param originConfig has the replicas and the placement to which a cancellation returns
 */
public record Reconfiguration(
    long since, boolean isMove, PeerSet target, PeerSet origin, AssignedConfig originConfig) {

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
        originConfig.json());
  }

  static Reconfiguration read(JsonObject fields) {
    return new Reconfiguration(
        fields.number("since"),
        fields.flag("move"),
        PeerSet.read(fields.object("target")),
        PeerSet.read(fields.object("origin")),
        AssignedConfig.read(fields.text("origin_config")));
  }
}
