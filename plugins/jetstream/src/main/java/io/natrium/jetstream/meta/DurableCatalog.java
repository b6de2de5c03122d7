package io.natrium.jetstream.meta;

import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The definitions of durable consumers, from which a stream gets them back when all its replicas
 * have lost their state. The leader of each stream keeps its part up to date.
 *
 * <p>It starts empty each time it opens. The lock of {@link MetaState} guards it.
 */
final class DurableCatalog {
  static final String SINCE = "durables_since";
  static final String STREAMS = "durables";

  private final Map<StreamId, Map<String, DurableConsumer>> streams = new LinkedHashMap<>();

  /** The revision at which the consumers of each stream last changed. */
  private final Map<StreamId, Long> changedAt = new LinkedHashMap<>();

  /** The catalog as this server's disk had it at the start, and its revision. */
  private Map<StreamId, Map<String, DurableConsumer>> recovered = new HashMap<>();

  private long recoveredRevision = Long.MAX_VALUE;
  private long since;
  private long bytes;

  /** The revision that opened it, 0 while it is closed. */
  long since() {
    return since;
  }

  long bytes() {
    return bytes;
  }

  Map<String, DurableConsumer> of(StreamId stream) {
    return Map.copyOf(streams.getOrDefault(stream, Map.of()));
  }

  /** Remembers the catalog for {@link #outdated}. */
  void recovered(long revision) {
    recoveredRevision = revision;
    recovered = new HashMap<>();
    streams.keySet().forEach(stream -> recovered.put(stream, of(stream)));
  }

  /**
   * What this server's disk had of a stream, if the catalog has later changes. A catalog that was
   * emptied, or has lost entries, has none.
   */
  Optional<Map<String, DurableConsumer>> outdated(StreamId stream) {
    return changedAt.getOrDefault(stream, 0L) > recoveredRevision
        ? Optional.of(recovered.getOrDefault(stream, Map.of()))
        : Optional.empty();
  }

  void forgetRecovered() {
    recoveredRevision = Long.MAX_VALUE;
    recovered = new HashMap<>();
  }

  /** Empties it, and opens it at a revision; 0 closes it. */
  void reset(long revision) {
    streams.clear();
    changedAt.clear();
    bytes = 0;
    since = revision;
  }

  static Map<String, Object> fields(
      StreamId stream, Collection<DurableConsumer> put, List<String> removed) {
    Map<String, Object> fields = stream.fields();
    fields.put("put", put.stream().map(DurableConsumer::fields).toList());
    fields.put("removed", removed);
    return fields;
  }

  /** Applies what {@link #fields} gave. */
  void change(JsonObject fields, long revision) {
    StreamId id = StreamId.read(fields);
    changedAt.put(id, revision);
    Map<String, DurableConsumer> durables = streams.computeIfAbsent(id, any -> new HashMap<>());
    fields.texts("removed").forEach(name -> bytes -= size(durables.remove(name)));
    for (JsonObject each : fields.objects("put")) {
      DurableConsumer durable = DurableConsumer.read(each);
      bytes += durable.size() - size(durables.put(durable.name(), durable));
    }
    streams.remove(id, Map.of());
  }

  private static int size(DurableConsumer orNull) {
    return orNull == null ? 0 : orNull.size();
  }

  void remove(StreamId stream) {
    of(stream).values().forEach(each -> bytes -= each.size());
    streams.remove(stream);
    changedAt.remove(stream);
  }

  /** Writes its fields of a snapshot. */
  void write(JsonOut out) {
    out.name(SINCE).value(since).name(STREAMS).beginArray();
    changedAt.forEach(
        (id, revision) -> {
          Map<String, Object> fields = fields(id, of(id).values(), List.of());
          fields.put("revision", revision);
          out.tree(fields);
        });
    out.endArray();
  }

  void read(JsonObject snapshot) {
    reset(snapshot.number(SINCE));
    snapshot.objects(STREAMS).forEach(each -> change(each, each.number("revision")));
  }
}
