package io.natrium.jetstream.cluster;

import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.json.JsonOut;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The next step that brings the group of a stream to the servers of its assignment (JSC-10,
 * JSC-29). The leader of the stream takes it. New members catch up before a member that works is
 * removed. Immutable.
 *
 * @param peer the server that the step is about, empty for none
 */
record Migration(Step step, String peer) {

  /**
   * The kinds of steps, each with the type and the text that {@code cluster.desired.status} shows.
   */
  enum Step {
    ADD("membership", "adding peer"),
    AWAIT_CATCHUP("catchup", "waiting for peer to catch up"),
    AWAIT_QUORUM("quorum", "waiting for a majority of the desired peers"),
    HAND_OVER("membership", "transferring leadership"),
    REMOVE("membership", "removing peer"),
    SETTLE("meta", "waiting for the meta leader");

    private final String type;
    private final String text;

    Step(String type, String text) {
      this.type = type;
      this.text = text;
    }

    void write(JsonOut out) {
      out.beginObject().name("description").value(text).name("type").value(type).endObject();
    }
  }

  /** Chooses the step from what the leader knows of its group. */
  static Migration next(List<String> target, GroupStatus status) {
    String leader = status.leader();
    Map<String, GroupStatus.Member> members = new LinkedHashMap<>();
    status.members().forEach(member -> members.put(member.peer(), member));
    Predicate<String> works =
        peer ->
            peer.equals(leader) || (members.get(peer).isVoter() && members.get(peer).isCurrent());
    List<String> surplus =
        members.keySet().stream().filter(peer -> !target.contains(peer)).toList();
    return first(Step.REMOVE, surplus, peer -> !members.get(peer).isVoter())
        .or(() -> first(Step.ADD, target, peer -> !members.containsKey(peer)))
        .or(() -> first(Step.AWAIT_CATCHUP, target, peer -> !members.get(peer).isVoter()))
        .or(
            () ->
                first(
                    Step.AWAIT_QUORUM,
                    surplus,
                    any -> target.stream().filter(works).count() <= target.size() / 2))
        .or(() -> first(Step.REMOVE, surplus, works.negate()))
        .or(() -> first(Step.HAND_OVER, target, works.and(any -> surplus.contains(leader))))
        .or(() -> first(Step.REMOVE, surplus, works))
        .orElse(new Migration(Step.SETTLE, ""));
  }

  private static Optional<Migration> first(
      Step step, List<String> peers, Predicate<String> needsIt) {
    return peers.stream().filter(needsIt).findFirst().map(peer -> new Migration(step, peer));
  }
}
