package io.natrium.jetstream.meta;

import io.natrium.spi.json.JsonObject;
import java.util.Map;

/**
 * The order to a server to delete its replica of a stream. A server deletes nothing without one, so
 * lost meta state costs no messages (JSC-21). Immutable.
 *
 * @param peer id of the server
 * @param created when the stream was created, in ns since 1970
 */
public record Tombstone(String peer, StreamId stream, long created) {

  /** The field with the history of the leader that has ended a change of servers. */
  public static final String HISTORY = "history";

  /** The history of a stream without a group, which has taken over from no other replica. */
  public static final String UNREPLICATED = "-";

  Map<String, Object> fields(long revision) {
    Map<String, Object> fields = stream.fields();
    fields.putAll(Map.of("peer", peer, "created", created, "revision", revision));
    return fields;
  }

  static Tombstone read(JsonObject fields) {
    return new Tombstone(fields.text("peer"), StreamId.read(fields), fields.number("created"));
  }
}
