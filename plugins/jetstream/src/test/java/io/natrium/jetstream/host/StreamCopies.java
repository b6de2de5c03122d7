package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.ShadowStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Checks what the holders of a stream, their disks and the bucket have at the end of a run. */
@NullMarked
record StreamCopies(SimulatedWorld world, String name, List<SimulatedServer> holders) {

  List<Stream> streams() {
    return holders.stream().map(this::stream).toList();
  }

  private Stream stream(SimulatedServer holder) {
    return holder.stream(name)
        .orElseThrow(() -> new AssertionError(holder.name() + " has lost " + name));
  }

  /** Returns the messages that all replicas have. */
  Map<Long, String> assertEqual() {
    SimulatedServer first = holders.get(0);
    Map<Long, String> messages = first.messages(name);
    assertEquals(
        stream(first).messages().count(),
        messages.size(),
        "readable messages of " + name + " at " + first.name());
    for (SimulatedServer other : holders.subList(1, holders.size())) {
      String what = "replicas of " + name + " differ at " + other.name();
      assertEquals(state(first), state(other), what);
      assertEquals(messages, other.messages(name), what);
    }
    return messages;
  }

  private List<Object> state(SimulatedServer holder) {
    Stream stream = stream(holder);
    StreamMessages messages = stream.messages();
    return List.of(
        messages.count(),
        messages.bytes(),
        messages.firstSequence(),
        messages.lastSequence(),
        holder.shard().consumers(stream),
        stream.config());
  }

  /** The logs keep just the local messages, and the bucket just the chunks of the catalog. */
  void assertNothingLeaks() {
    for (SimulatedServer holder : holders) {
      Stream stream = stream(holder);
      Catalog catalog = stream.messages().catalog();
      String where = " of " + name + " at " + holder.name();
      long archived = catalog.chunks().stream().mapToLong(ArchivedChunk::live).sum();
      assertEquals(
          stream.messages().count() - archived,
          holder.store.probe.live(stream.number()),
          "messages in the log" + where);
      assertEquals(
          catalog.chunks().size(),
          holder.store.probe.live(ShadowStream.footersOf(stream.number())),
          "footers" + where);
      if (catalog.lineage().exists()) {
        String prefix = catalog.lineage().prefix();
        assertEquals(
            catalog.chunks().stream()
                .map(chunk -> prefix + chunk.object().name())
                .sorted()
                .toList(),
            world.bucket.names(prefix + ChunkObject.NAME_START),
            "objects" + where);
      }
    }
  }

  void assertErased(String payload) {
    assertFalse(world.bucket.contains(payload), "the bucket has the erased " + payload);
    for (SimulatedServer holder : holders) {
      assertFalse(
          holder.store.disk.contains(payload),
          "the disk of " + holder.name() + " has the erased " + payload);
    }
  }
}
