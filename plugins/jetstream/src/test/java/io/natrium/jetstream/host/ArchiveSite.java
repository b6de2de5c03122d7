package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedServer.STREAM;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.archive.Manifest;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.Standing;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.ArchiveRecord;
import io.natrium.shared.log.Record;
import io.natrium.shared.raft.GroupHost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A simulated server of its own, with one copy of an archived stream. */
final class ArchiveSite {
  final String name;
  final SimulatedStore store;

  /** The folder that it must not write to, because it was made as a copy; empty for none. */
  String readOnly = "";

  SimulatedServer server;
  private final SimulatedWorld world;

  ArchiveSite(SimulatedWorld world, String name, SimulatedStore store) {
    this.world = world;
    this.name = name;
    this.store = store;
  }

  static StreamConfig config(String archive) {
    return SimulatedCluster.stream()
        .metadata(
            archive.isEmpty()
                ? Map.of()
                : Map.of("natrium.archive", archive, "natrium.local_bytes", "0"))
        .build();
  }

  boolean isUp() {
    return server != null && server.isUp();
  }

  void start() {
    if (!isUp()) {
      server =
          new SimulatedServer(
              world,
              name,
              store,
              new GroupHost.Limits(0, 1 << 30, 4000, 48 << 20),
              (account, stream, status) -> {});
    }
  }

  Optional<StreamMessages> messages() {
    return isUp() ? server.stream().map(stream -> stream.messages()) : Optional.empty();
  }

  Optional<Catalog> catalog() {
    return messages().map(StreamMessages::catalog);
  }

  String prefix() {
    return catalog().map(catalog -> catalog.lineage().prefix()).orElse("");
  }

  Standing standing() {
    return catalog()
        .flatMap(catalog -> catalog.status(0))
        .map(status -> status.progress().standing())
        .orElse(Standing.UNKNOWN);
  }

  /** Waits for the answer to a request; false for an error. */
  boolean succeeds(CompletionStage<?> request) {
    return world.await(
        server
            .ask(request)
            .handle(
                (result, failure) -> {
                  world.note(name + (failure == null ? " ok" : " " + failure));
                  return failure == null;
                }));
  }

  boolean takeOver() {
    readOnly = "";
    return succeeds(server.archiving.takeOver("A", STREAM));
  }

  /**
   * Writes the records that {@code store restore} writes, which itself would block the only thread.
   */
  void restore(Manifest last) {
    start();
    assertTrue(succeeds(server.streams.create(config(""))));
    Manifest first = last.restoredAs(last.lineage().disowned());
    long number = server.stream().orElseThrow().number();
    readOnly = first.lineage().prefix();
    List<Record> records =
        new ArrayList<>(List.of(ArchiveRecord.lineage(number, 0, first.lineage())));
    LedgerChange.snapshot(first.location(), first.unused().entries())
        .forEach(change -> records.add(change.record(number, 0)));
    for (ChunkState chunk : first.chunks()) {
      for (String object : world.bucket.names(readOnly + chunk.object().name())) {
        byte[] content = world.bucket.content(object);
        records.add(
            ArchiveRecord.chunk(
                number,
                readOnly,
                chunk,
                Arrays.copyOfRange(
                    content, chunk.object().descriptor().blocksLength(), content.length)));
      }
    }
    assertTrue(
        succeeds(
            CompletableFuture.runAsync(
                () -> records.forEach(server.shard().log()::add), server.shard())));
    assertTrue(succeeds(server.streams.update(config(SimulatedBucket.ARCHIVE))));
    server.crash(); // only a start goes on behind the restored sequences
    start();
  }
}
