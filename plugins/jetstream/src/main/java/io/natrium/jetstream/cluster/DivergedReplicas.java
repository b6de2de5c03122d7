package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.placement.Load;
import io.natrium.shared.raft.ConsensusGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets diverged replicas aside, so that the {@link Reconciler} fetches fresh ones. The orphan keeps
 * its room, so a replica stays as it is until a second copy fits. Owner: the control thread.
 */
@NullMarked
final class DivergedReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(DivergedReplicas.class);

  /** A tenth of the limit and of the free disk space is left for publishes. */
  private static final int HEADROOM = 10;

  /**
   * Only small copies are fetched together, because the heap that they will take is not counted.
   */
  private static final long MAX_BYTES_IN_FLIGHT = 4 << 20;

  private static final int MAX_IN_FLIGHT = 16;

  /** A fresh replica, which should have heard its leader at the deadline. */
  private record Fetch(long bytes, Deadline contact) {}

  private final Node node;

  /** The creation times of the streams whose replicas were set aside in this run. */
  private final Map<StreamId, Long> replaced = new HashMap<>();

  private final Map<StreamId, Fetch> inFlight = new HashMap<>();

  private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

  DivergedReplicas(Node node) {
    this.node = node;
  }

  /** Whether a founder of a stream must join its group like any other server. */
  boolean wasReplaced(Assignment stream) {
    return Long.valueOf(stream.created()).equals(replaced.get(stream.id()));
  }

  /**
   * Does nothing before it is the replica's turn, and fails if there is no room. Attempts run one
   * after the other.
   */
  CompletionStage<?> replace(Assignment stream) {
    attempt =
        attempt
            .handle((result, reportedToItsCaller) -> null)
            .thenComposeAsync(ended -> attempt(stream), node.control());
    return attempt;
  }

  private CompletionStage<Void> attempt(Assignment stream) {
    StreamId id = stream.id();
    if (!node.hasDiverged(id) || isBusy()) {
      return CompletableFuture.completedStage(null);
    }
    ConsensusGroup group = node.group(id).orElseThrow();
    return node.sizes()
        .refresh(stream.peers()::contains)
        .thenComposeAsync(measured -> requireRoom(stream), node.control())
        .thenCompose(fits -> group.askForTurn())
        .thenComposeAsync(
            isTurn -> isTurn ? setAside(stream) : CompletableFuture.completedStage(null),
            node.control());
  }

  /** Whether further replicas have to wait for those that are being fetched. */
  boolean isBusy() {
    inFlight.entrySet().removeIf(each -> !isFetching(each.getKey(), each.getValue()));
    return inFlight.size() >= MAX_IN_FLIGHT || bytesInFlight() >= MAX_BYTES_IN_FLIGHT;
  }

  private long bytesInFlight() {
    return inFlight.values().stream().mapToLong(Fetch::bytes).sum();
  }

  /** A copy that has lost its leader holds up no other. */
  private boolean isFetching(StreamId id, Fetch fetch) {
    boolean isNew = !fetch.contact().isOver();
    return node.group(id)
        .map(ConsensusGroup::status)
        .map(
            status ->
                status.isCatchingUp()
                    && (isNew || !status.leader().isEmpty() && !node.hasDiverged(id)))
        .orElse(isNew);
  }

  /** An orphan does not count against its account, so only the server's room matters. */
  private CompletionStage<Void> requireRoom(Assignment stream) {
    StreamId id = stream.id();
    Storage kind = stream.config().storage();
    long fresh = node.sizes().of(stream) + bytesInFlight();
    Peer.Room room = node.local().room(kind);
    Load load =
        new Placer(node).load(node.self(), kind).plus(Load.unassigned(node.sizes().here(id)));
    require(fresh + load.incoming() <= usable(room.available()), "the disk");
    require(
        load.claimed() <= room.most() && room.used() + fresh <= usable(room.most()),
        kind == Storage.MEMORY ? "max_memory_store" : "max_file_store");
    return node.replicas()
        .hasHeapForCopy(id.account(), id.name(), fresh)
        .thenAccept(fits -> require(fits, "the heap"));
  }

  private static long usable(long bytes) {
    return bytes - bytes / HEADROOM;
  }

  private static void require(boolean fits, String limit) {
    ErrorCode.STREAM_FAILED.when(
        !fits, limit + " has no room for a fresh replica beside the diverged one");
  }

  private CompletionStage<Void> setAside(Assignment stream) {
    StreamId id = stream.id();
    LOG.warn(
        "JetStream keeps its diverged replica of stream {} as an orphan, and fetches a fresh one",
        id);
    replaced.keySet().removeIf(each -> node.state().stream(each).isEmpty());
    replaced.put(id, stream.created());
    inFlight.put(id, new Fetch(node.sizes().of(stream), node.environment().requestDeadline()));
    return node.replicas().setAside(id.account(), id.name()).thenRun(() -> {});
  }
}
