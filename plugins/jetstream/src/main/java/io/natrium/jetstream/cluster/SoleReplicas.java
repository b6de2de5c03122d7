package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.UncleanElection;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The file streams whose only replica this server has lost, or has in an outdated store. They have
 * no group that would make them wait for consent. Owner: the control thread; any thread may ask.
 */
@NullMarked
final class SoleReplicas {

  private enum Stage {
    WAITING,
    ACCEPTED,
    REPORTED
  }

  private record Loss(long created, Stage stage) {}

  private final Node node;
  private final Supplier<UncleanElection.Policy> policy;
  private final Map<StreamId, Loss> lost = new ConcurrentHashMap<>();

  /** The replicas without a group that the store had at the start, until they are checked. */
  private final Set<StreamId> unchecked = new LinkedHashSet<>();

  private final List<CompletableFuture<?>> holding = new ArrayList<>();

  SoleReplicas(Node node, Supplier<UncleanElection.Policy> policy) {
    this.node = node;
    this.policy = policy;
  }

  /** Whether a stream that the store lacks waits for consent. */
  boolean waits(StreamId id) {
    Loss loss = lost.get(id);
    return loss != null && loss.stage() == Stage.WAITING;
  }

  void accept(StreamId id) {
    if (waits(id)) {
      enter(id, Stage.ACCEPTED);
    }
  }

  private void enter(StreamId id, Stage stage) {
    lost.computeIfPresent(id, (same, loss) -> new Loss(loss.created(), stage));
  }

  /**
   * Notes whether a stream is lost.
   *
   * @param missing its assignment, if this server neither has nor founds the replica
   */
  void review(StreamId id, Optional<Assignment> missing) {
    Assignment stream = missing.orElse(null);
    Loss known = lost.get(id);
    boolean isKnown = stream != null && known != null && known.created() == stream.created();
    if (stream != null && isLost(stream)) {
      if (!isKnown) {
        lost.put(id, new Loss(stream.created(), Stage.WAITING));
      }
      if (policy.get().isAllowed() || node.state().isRemoved(node.self())) {
        accept(id);
      }
    } else if (stream != null && isKnown && LossWaits.hasReplaced(stream, node.self())) {
      accept(id);
    } else {
      lost.remove(id);
    }
  }

  private boolean isLost(Assignment stream) {
    return stream.peers().size() == 1
        && stream.config().storage() == Storage.FILE
        && !stream.config().isRestoring()
        && (stream.change().isPresent() || !node.hasKeptStore(node.self(), stream));
  }

  /** Whether a lost stream may start empty now. Reports its loss, once. */
  boolean giveUp(Assignment stream) {
    StreamId id = stream.id();
    Loss loss = lost.get(id);
    if (loss != null && loss.stage() == Stage.ACCEPTED) {
      enter(id, Stage.REPORTED);
      policy
          .get()
          .held(
              new UncleanElection(
                  stream.founding().group(), id.account(), id.name(), List.of(), 0));
    }
    return loss != null && loss.stage() != Stage.WAITING;
  }

  /** The store is open. */
  void start() {
    node.replicas().all().stream()
        .filter(replica -> replica.group().isEmpty())
        .forEach(replica -> unchecked.add(new StreamId(replica.account(), replica.stream())));
  }

  /**
   * If the store is restored or old, gives each such stream a group of one voter in doubt, which
   * waits as any other does, also after a restart. Returns false while that is under way, or needs
   * an assignment that the store lacks.
   */
  boolean holdOutdated() {
    if (node.meta().group().filter(ConsensusGroup::wasOutdated).isEmpty()) {
      if (node.meta().hasSynced()) {
        unchecked.clear();
      }
      return true;
    }
    for (StreamId id : List.copyOf(unchecked)) {
      Optional<Assignment> assigned = node.state().stream(id).filter(this::hasNoGroup);
      assigned.ifPresent(stream -> holding.add(hold(stream)));
      if (assigned.isPresent() || node.meta().hasSynced()) {
        unchecked.remove(id);
      }
    }
    holding.removeIf(CompletableFuture::isDone);
    return unchecked.isEmpty() && holding.isEmpty();
  }

  private boolean hasNoGroup(Assignment stream) {
    return stream.isSupported()
        && stream.peers().contains(node.self())
        && stream.config().storage() == Storage.FILE
        && !stream.config().isRestoring()
        && node.replica(stream.id())
            .filter(replica -> replica.created() == stream.created() && replica.group().isEmpty())
            .filter(replica -> new Ownership(node).whyStale(stream.id(), replica).isEmpty())
            .isPresent();
  }

  private CompletableFuture<?> hold(Assignment stream) {
    StreamConfig config = stream.config();
    GroupSpec spec = new GroupSpec(stream.founding().group(), stream.peers(), false, "");
    return node.replicas()
        .open(stream.id().account(), config, stream.created(), spec)
        .toCompletableFuture();
  }
}
