package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * The first assignment of each stream that this server has yet to open. An update can replace it in
 * the meta state before any server has acted on it. All would then join a group that nobody has
 * founded, and take that for a loss of their stores. Thread: any.
 */
@NullMarked
final class Foundings {
  private final Node node;
  private final Map<StreamId, Assignment> unopened = new ConcurrentHashMap<>();

  Foundings(Node node) {
    this.node = node;
  }

  /** Must run under the lock of the meta state, so that it misses no assignment. */
  void reassigned(StreamId id) {
    Optional<Assignment> assigned =
        node.state().stream(id).filter(stream -> stream.peers().contains(node.self()));
    if (assigned.isEmpty()) {
      unopened.remove(id);
    } else if (assigned.get().founding().peers().contains(node.self())) {
      unopened.put(id, assigned.get());
    }
  }

  /** This server has a replica, so a later one could lack what it has confirmed. */
  void opened(StreamId id, long created) {
    unopened.computeIfPresent(id, (same, first) -> first.created() == created ? null : first);
  }

  /** The assignment with which this server founds a stream; empty if it has to join. */
  Optional<Assignment> first(Assignment stream) {
    return Optional.of(unopened.getOrDefault(stream.id(), stream))
        .filter(first -> first.created() == stream.created())
        .filter(first -> first.founding().runs().contains(node.peers().own().run()));
  }
}
