package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.MetaChange;
import io.natrium.jetstream.meta.MetaMembership;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.meta.Tombstone;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Takes a {@link Decision} to the meta leader, and commits it there. Owner: the control thread. */
final class Decisions {

  /** Marks the deletion that a client asks for. Older releases mark none, and ignore it. */
  static final String OF_CLIENT = "of_client";

  private static final String REVISION = "revision";
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Node node;
  private final MetaMembership membership;
  private final StreamPlanner streams;
  private final PeerPlanner peers;
  private final Creations creations;

  Decisions(Node node, MetaMembership membership) {
    this.node = node;
    this.membership = membership;
    this.streams = new StreamPlanner(node);
    this.peers = new PeerPlanner(node);
    this.creations = new Creations(node, streams);
    for (Decision decision : Decision.values()) {
      node.calls().serve(decision.name(), arguments -> decide(decision, arguments));
    }
  }

  /**
   * Asks the leader. Thread: any.
   *
   * @return completes when the state of this server has the result; with false if nothing had to
   *     change
   */
  CompletionStage<Boolean> ask(
      Decision decision, Map<String, Object> arguments, Deadline deadline) {
    if (decision == Decision.CREATE
        || decision == Decision.UPDATE
        || decision == Decision.RESTORE) {
      try {
        streams.checkNewSchema(new JsonObject(arguments));
      } catch (ApiException refused) {
        return CompletableFuture.failedStage(refused);
      }
    }
    return node.meta()
        .callLeader(decision.name(), arguments, deadline)
        .thenCompose(
            result ->
                node.meta()
                    .reach(result.number(REVISION), deadline)
                    .thenApply(reached -> result.flag("changed")));
  }

  private CompletionStage<Map<String, Object>> decide(Decision decision, JsonObject arguments) {
    ErrorCode.CLUSTER_NOT_LEADER.when(!node.meta().leads() || !node.meta().isEstablished());
    BooleanSupplier isPrepared =
        () ->
            !arguments.has("config")
                || (node.local().resolve(arguments.text("account")) && !membership.isGrowing());
    return node.control()
        .await(isPrepared, node.environment().deadline(PATIENCE))
        .thenComposeAsync(prepared -> measure(decision, arguments), node.control())
        .thenCompose(measured -> commit(decision, arguments))
        .thenApply(changed -> Map.of("changed", changed, REVISION, node.state().revision()));
  }

  /** Completes with whether the state has changed. */
  private CompletionStage<Boolean> commit(Decision decision, JsonObject arguments) {
    if (decision == Decision.CREATE) {
      return creations.add(arguments);
    }
    creations.close();
    return node.meta().change(change -> !plan(decision, arguments, change).isEmpty());
  }

  /** A decision that copies messages must count those that were stored a moment ago. */
  private CompletionStage<Void> measure(Decision decision, JsonObject arguments) {
    boolean mayCopy =
        switch (decision) {
          case REPLACE_PEER, MOVE, SHIFT, EVACUATE_SERVER, REMOVE_SERVER -> true;
          case UPDATE -> streams.mayCopy(StreamId.read(arguments), arguments);
          default -> false;
        };
    return mayCopy ? node.sizes().refresh(any -> true) : CompletableFuture.completedStage(null);
  }

  private MetaChange plan(Decision decision, JsonObject arguments, MetaChange change) {
    StreamId id = StreamId.read(arguments);
    String peer = arguments.text("peer");
    return switch (decision) {
      case CREATE -> throw new IllegalArgumentException("creations are planned in batches");
      case UPDATE ->
          change.put(
              streams.update(
                  peer.isEmpty() ? supported(id) : node.state().require(id).requireSupported(),
                  arguments));
      case DELETE -> delete(id, arguments, change);
      case RESTORE -> change.put(streams.restore(id, arguments));
      case ADOPT -> change.put(streams.adopt(id, arguments));
      case RENEW -> unchanged(id, arguments).map(streams::renew).map(change::put).orElse(change);
      case SETTLE ->
          unchanged(id, arguments)
              .map(stream -> change.settle(stream, arguments.text(Tombstone.HISTORY)))
              .orElse(change);
      case CLAIM ->
          unchanged(id, arguments)
              .map(stream -> change.settle(streams.claim(stream, peer), Tombstone.UNREPLICATED))
              .orElse(change);
      case REPLACE_PEER -> change.put(peers.replace(supported(id), peer));
      case MOVE -> change.put(peers.move(supported(id), peer, arguments.texts("tags")));
      case SHIFT -> change.put(peers.shift(supported(id), peer, arguments.text("to")));
      case CANCEL -> change.put(peers.cancel(supported(id)));
      case EVACUATE_SERVER -> peers.evacuate(peer, change);
      case REMOVE_SERVER -> peers.remove(peer, change);
      case RECORD_DURABLES -> DurableRecorder.plan(node, arguments, change);
      case PURGE_ACCOUNT -> {
        node.state().streams(id.account()).forEach(stream -> change.delete(stream.id()));
        yield change;
      }
    };
  }

  /** A server that names itself deletes only what is left of its own restore. */
  private MetaChange delete(StreamId id, JsonObject arguments, MetaChange change) {
    Assignment stream =
        arguments.flag(OF_CLIENT) ? node.requireVisible(id) : node.state().require(id);
    return !arguments.has("peer") || stream.isRestoredBy(arguments.text("peer"))
        ? change.delete(id)
        : change;
  }

  private Assignment supported(StreamId id) {
    return node.requireVisible(id).requireSupported();
  }

  private Optional<Assignment> unchanged(StreamId id, JsonObject arguments) {
    return node.state().stream(id)
        .filter(stream -> stream.revision() == arguments.number(REVISION));
  }

  /**
   * At the leader, follows a renamed cluster, and finds servers for the streams that have lost one
   * to a removal.
   */
  void replenish() {
    if (node.meta().leads() && !peers.relabel(new MetaChange()).isEmpty()) {
      node.meta().change(peers::relabel);
    }
    if (node.meta().leads() && !peers.replenish(new MetaChange()).isEmpty()) {
      node.meta().change(peers::replenish); // if it fails, the next call tries again
    }
  }
}
