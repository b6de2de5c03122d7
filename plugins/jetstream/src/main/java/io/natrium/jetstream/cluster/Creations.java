package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.MetaChange;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.spi.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the creations of streams that wait for the meta leader into one entry, because each entry
 * takes two rounds of fsyncs. Each is checked and placed as if those before it were committed, and
 * gets its answer once they are. Owner: the control thread.
 */
@NullMarked
final class Creations {

  /** A batch is decided in one step of the control thread. */
  private static final int MAX_REQUESTS = 64;

  /** A batch with so many characters of configurations takes no more. */
  private static final int MAX_LENGTH = 64 << 10;

  private final Node node;
  private final StreamPlanner planner;

  /** The batch that takes further requests. */
  private @Nullable Batch open;

  Creations(Node node, StreamPlanner planner) {
    this.node = node;
    this.planner = planner;
  }

  /** Decides a {@link Decision#CREATE}; completes with false if the stream was there. */
  CompletionStage<Boolean> add(JsonObject arguments) {
    if (open == null || open.isFull()) {
      open = new Batch();
    }
    return open.add(arguments);
  }

  /** Keeps later creations behind a change that is about to be queued. */
  void close() {
    open = null;
  }

  private final class Batch {
    private final List<JsonObject> requests = new ArrayList<>();
    private final CompletionStage<List<CompletionStage<Boolean>>> outcomes;
    private int length;

    Batch() {
      // Both steps run later on the control thread. A server that does not lead never decides.
      outcomes =
          node.meta()
              .change(this::decide)
              .whenCompleteAsync((all, failure) -> seal(), node.control());
    }

    boolean isFull() {
      return requests.size() >= MAX_REQUESTS || length >= MAX_LENGTH;
    }

    CompletionStage<Boolean> add(JsonObject arguments) {
      int at = requests.size();
      requests.add(arguments);
      length += arguments.text("config").length();
      return outcomes.thenCompose(all -> all.get(at));
    }

    private void seal() {
      open = open == this ? null : open;
    }

    private List<CompletionStage<Boolean>> decide(MetaChange change) {
      seal();
      Placer placer = new Placer(node);
      Map<String, Map<String, StreamConfig>> accounts = new HashMap<>();
      List<CompletionStage<Boolean>> decided = new ArrayList<>();
      for (JsonObject arguments : requests) {
        try {
          StreamId id = StreamId.read(arguments);
          Map<String, StreamConfig> planned =
              accounts.computeIfAbsent(id.account(), account -> new HashMap<>());
          Optional<Assignment> created = planner.create(id, arguments, planned, placer);
          created.ifPresent(
              stream -> {
                planned.put(id.name(), stream.config());
                placer.count(stream);
                change.put(stream);
              });
          decided.add(CompletableFuture.completedStage(created.isPresent()));
        } catch (RuntimeException rejection) {
          decided.add(CompletableFuture.failedStage(rejection));
        }
      }
      return decided;
    }
  }
}
