package io.natrium.jetstream.meta;

import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.spi.json.JsonOut;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One entry for the log of the meta group. All of it takes effect, or nothing. Belongs to one
 * thread.
 */
public final class MetaChange {

  private final Map<String, List<Object>> parts = new TreeMap<>();

  private MetaChange add(String part, Object element) {
    parts.computeIfAbsent(part, name -> new ArrayList<>()).add(element);
    return this;
  }

  /** Adds a stream, or replaces its assignment. */
  public MetaChange put(Assignment assignment) {
    return add("streams", assignment.fields());
  }

  /** Ends a change of servers. Those that leave compare their replicas with the history. */
  public MetaChange settle(Assignment assignment, String history) {
    Map<String, Object> fields = assignment.settled().fields();
    fields.put(Tombstone.HISTORY, history);
    return add("streams", fields);
  }

  /** Adds a server, or replaces what is known of it. */
  public MetaChange put(KnownServer server) {
    return add("servers", server.fields());
  }

  public MetaChange delete(StreamId stream) {
    return add("deleted", stream.fields());
  }

  /** Records durable consumers of a stream, and forgets others by name. */
  public MetaChange durables(StreamId stream, List<DurableConsumer> put, List<String> removed) {
    return add(DurableCatalog.STREAMS, DurableCatalog.fields(stream, put, removed));
  }

  /** Empties the catalog of durable consumers, and opens it. */
  MetaChange resetDurables() {
    return add("reset_durables", Map.of("open", true));
  }

  /** Forgets the tombstones that a server has obeyed: those up to a revision. */
  MetaChange discarded(String peer, long revision) {
    return add("discarded", Map.of("peer", peer, "revision", revision));
  }

  public boolean isEmpty() {
    return parts.isEmpty();
  }

  /** The entry, which takes effect only on the revision from which the leader decided. */
  byte[] entry(long after) {
    JsonOut out = new JsonOut().beginObject().name("format").value(MetaState.FORMAT);
    out.name("after").value(after);
    parts.forEach((name, elements) -> out.name(name).tree(elements));
    return out.endObject().bytes();
  }
}
