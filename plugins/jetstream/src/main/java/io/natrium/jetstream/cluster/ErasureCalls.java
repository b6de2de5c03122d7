package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.messages.ErasureMark;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.stream.ErasureStatus;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;

/** Asks the replicas of a stream how far they are with its erasures. Thread: any. */
@NullMarked
public final class ErasureCalls {
  private static final String STATUS = "erasure_status";

  /** Shorter than the deadline of the request that asks. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(2);

  private final Node node;

  ErasureCalls(Node node) {
    this.node = node;
    node.calls().serve(STATUS, this::serveStatus);
  }

  /** Rejects an erasure that a replica is known not to carry out. */
  public void requireSupport(StreamId id) {
    for (String peer : node.state().stream(id).map(Assignment::peers).orElse(List.of())) {
      ErrorCode.STREAM_PURGE_FAILED.when(
          node.peers().get(peer).filter(it -> !it.features().contains(Peer.ERASE)).isPresent(),
          "server " + node.nameOf(peer) + " cannot erase; upgrade it to Natrium 0.8.0 or later");
    }
  }

  /** The status of each replica by the name of its server; empty for one that does not answer. */
  public CompletionStage<Map<String, Optional<ErasureStatus>>> survey(StreamId id) {
    return node.control()
        .begin(
            () -> {
              CompletionStage<Map<String, Optional<ErasureStatus>>> all =
                  CompletableFuture.completedStage(new TreeMap<>());
              for (String peer : node.state().require(id).peers()) {
                String name = node.nameOf(peer);
                all =
                    all.thenCombine(
                        ask(peer, id),
                        (known, status) -> {
                          known.put(name, status);
                          return known;
                        });
              }
              return all;
            });
  }

  private CompletionStage<Optional<ErasureStatus>> ask(String peer, StreamId id) {
    return node.calls()
        .call(peer, STATUS, id.fields(), node.environment().deadline(ANSWER_TIME))
        .thenApply(
            fields ->
                Optional.of(
                    new ErasureStatus(
                        new ErasureMark(fields.number("number"), fields.text("id")),
                        fields.flag("done"),
                        fields.flag("awaits_archive"),
                        fields.flag("damaged_files"))))
        .exceptionally(silent -> Optional.empty());
  }

  private CompletionStage<Map<String, Object>> serveStatus(JsonObject request) {
    StreamId id = StreamId.read(request);
    return node.local()
        .streams(id.account())
        .erasureStatus(id.name())
        .thenApply(
            status ->
                Map.of(
                    "number", status.last().number(),
                    "id", status.last().id(),
                    "done", status.isDone(),
                    "awaits_archive", status.awaitsArchive(),
                    "damaged_files", status.keepsDamagedFiles()));
  }
}
