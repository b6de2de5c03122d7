package io.natrium.jetstream.meta;

import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Environment;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.ConsensusGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * At the leader, lets removed servers follow the meta log without a vote until they have deleted,
 * set aside or handed over their replicas. They take turns, because a group has room for two
 * learners and a new server needs one place.
 *
 * <p>Owner: the control thread.
 */
@NullMarked
final class RemovedLearners {
  private static final Duration TURN = Duration.ofSeconds(3);

  /** The turn of a server that does not catch up. */
  private static final Duration MAX_TURN = Duration.ofSeconds(30);

  private final MetaState state;
  private final Environment environment;

  /** It is the first one's turn. */
  private final List<String> queue = new ArrayList<>();

  private String current = "";
  private Deadline turnEnd;
  private Deadline maxTurnEnd;

  RemovedLearners(MetaState state, Environment environment) {
    this.environment = environment;
    this.state = state;
    turnEnd = environment.deadline(TURN);
    maxTurnEnd = environment.deadline(MAX_TURN);
  }

  /**
   * Adds and removes learners. Nothing is awaited: the next call repeats what has failed.
   *
   * @param removed the removed servers that are online, do not vote and may not rejoin
   */
  void review(ConsensusGroup group, List<Peer> removed) {
    List<String> waiting =
        removed.stream()
            .filter(peer -> peer.meta().needsCatchUp() || state.hasWorkFor(peer.id()))
            .map(Peer::id)
            .toList();
    queue.retainAll(waiting);
    waiting.stream().filter(id -> !queue.contains(id)).forEach(queue::add);
    Map<String, Boolean> isCurrent = new HashMap<>();
    group.status().members().forEach(member -> isCurrent.put(member.peer(), member.isCurrent()));
    if ((isCurrent.getOrDefault(current, false) ? turnEnd : maxTurnEnd).isOver()
        && queue.remove(current)) {
      queue.add(current);
    }
    String next = queue.isEmpty() ? "" : queue.get(0);
    if (!next.equals(current)) {
      current = next;
      turnEnd = environment.deadline(TURN);
      maxTurnEnd = environment.deadline(MAX_TURN);
    }
    removed.stream()
        .map(Peer::id)
        .filter(id -> isCurrent.containsKey(id) && !id.equals(next))
        .forEach(group::removeMember);
    if (!next.isEmpty() && !isCurrent.containsKey(next)) {
      group.addLearner(next);
    }
  }
}
