package io.natrium.jetstream.backup;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Mark;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Pending;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** A consumer as JSON in an archive of nats-server 2.15. */
final class ConsumerDocument {

  /** What the name of its entry begins with. */
  static final String FOLDER = "consumers/";

  private ConsumerDocument() {}

  static byte[] write(ConsumerSnapshot consumer) {
    JsonOut out = new JsonOut().beginObject();
    ConsumerConfigJson.write(consumer.config(), out.name("config"));
    out.name("state").beginObject();
    mark(consumer.delivered(), out.name("delivered"));
    mark(consumer.floor(), out.name("ack_floor"));
    out.name("pending").beginObject();
    for (Map.Entry<Long, Pending> each : consumer.pending().entrySet()) {
      out.name(each.getKey().toString()).beginObject();
      out.name("Sequence").value(each.getValue().number());
      out.name("Timestamp").value(each.getValue().time()).endObject();
    }
    out.endObject().name("redelivered").beginObject();
    consumer.redelivered().forEach((sequence, count) -> out.name(sequence.toString()).value(count));
    return out.endObject().endObject().endObject().bytes();
  }

  private static void mark(Mark mark, JsonOut out) {
    out.beginObject().name("consumer_seq").value(mark.number());
    out.name("stream_seq").value(mark.sequence()).endObject();
  }

  private static Mark mark(JsonObject mark) {
    return new Mark(mark.number("consumer_seq"), mark.number("stream_seq"));
  }

  static ConsumerSnapshot read(ArchiveEntry entry) throws IOException {
    JsonObject document = entry.json();
    if (!entry.name().startsWith(FOLDER) || !document.has("config") || !document.has("state")) {
      throw new IOException("a consumer is missing");
    }
    ConsumerConfig config = ConsumerConfigJson.read(new JsonFields(document.object("config")));
    JsonObject state = document.object("state");
    return new ConsumerSnapshot(
        config.toBuilder().name(entry.name().substring(FOLDER.length())).build(),
        mark(state.object("delivered")),
        mark(state.object("ack_floor")),
        bySequence(state.object("pending"), (all, key) -> pending(all.object(key))),
        bySequence(state.object("redelivered"), JsonObject::number),
        entry.time());
  }

  private static Pending pending(JsonObject pending) {
    return new Pending(pending.number("Sequence"), pending.number("Timestamp"));
  }

  private static <T> SortedMap<Long, T> bySequence(
      JsonObject all, BiFunction<JsonObject, String, T> value) {
    SortedMap<Long, T> found = new TreeMap<>();
    all.members().keySet().forEach(key -> found.put(Long.valueOf(key), value.apply(all, key)));
    return found;
  }
}
