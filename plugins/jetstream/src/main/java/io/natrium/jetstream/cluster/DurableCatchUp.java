package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the durable consumers of streams with one replica up to date after a start with an old
 * copy of the disk. Only this server records them, so changes that the meta group has and the disk
 * has not seen were made after the copy. Owner: the control thread.
 */
final class DurableCatchUp {
  private static final Logger LOG = LoggerFactory.getLogger(DurableCatchUp.class);
  private static final Duration MAX_WAIT = Duration.ofSeconds(15);

  private final Node node;
  private final Consumer<StreamId> onDone;
  private final Set<StreamId> pending = new HashSet<>();
  private final Set<StreamId> inFlight = new HashSet<>();
  private Deadline retriesEnd;
  private boolean isOver;

  DurableCatchUp(Node node, Consumer<StreamId> onDone) {
    this.node = node;
    this.onDone = onDone;
    retriesEnd = node.environment().deadline(MAX_WAIT);
  }

  /** Takes the streams of the store that need no other server. */
  void start(Collection<StreamId> streams) {
    pending.addAll(streams);
  }

  /** Whether the consumers of a stream may be older than those that are recorded. */
  boolean isPending(StreamId id) {
    return pending.contains(id);
  }

  boolean isDone() {
    return pending.isEmpty();
  }

  void tick() {
    if (isOver) {
      return;
    }
    if (!node.meta().hasSynced()) {
      retriesEnd = node.environment().deadline(MAX_WAIT);
      return;
    }
    List.copyOf(pending).stream().filter(inFlight::add).forEach(this::catchUp);
    if (pending.isEmpty()) {
      isOver = true;
      node.state().forgetOutdatedDurables();
    }
  }

  private void catchUp(StreamId id) {
    Optional<Map<String, DurableConsumer>> former = node.state().outdatedDurables(id);
    if (former.isEmpty() || !isOnlyReplica(id)) {
      ended(id, List.of(), null);
      return;
    }
    Map<String, DurableConsumer> current = node.state().durables(id);
    node.control()
        .begin(
            () ->
                node.local().consumers(id.account()).rollForward(id.name(), former.get(), current))
        .whenCompleteAsync((changed, failure) -> ended(id, changed, failure), node.control());
  }

  private boolean isOnlyReplica(StreamId id) {
    return node.state().stream(id)
        .filter(stream -> stream.peers().equals(List.of(node.self())) && !node.isClosed(id))
        .flatMap(stream -> node.replica(id).filter(here -> here.created() == stream.created()))
        .isPresent();
  }

  private void ended(StreamId id, List<String> changed, Throwable failure) {
    inFlight.remove(id);
    if (failure != null && !retriesEnd.isOver()) {
      return;
    }
    if (failure != null) {
      LOG.warn(
          "JetStream stream {} keeps the consumers of an old disk: {}", id, failure.toString());
    } else if (!changed.isEmpty()) {
      LOG.warn(
          "JetStream stream {} is from an old copy of the disk and may lack messages. {} of its consumers are brought up to date",
          id,
          changed.size());
    }
    pending.remove(id);
    onDone.accept(id);
  }
}
