package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The streams here, and the meta group, that wait for lost stores. It announces them, and ends a
 * wait if the meta state proves it needless or shows that an operator has removed the lost servers.
 * Owner: the control thread; any thread may ask.
 */
@NullMarked
final class LossWaits {

  /** Stands for the meta group. */
  static final StreamId META = new StreamId("", "");

  static final String REMEDY =
      "start those servers with their stores, or give up what only they had with 'natrium accept-loss'";

  private static final Logger LOG = LoggerFactory.getLogger(LossWaits.class);

  /** A shorter wait is part of a start or of an election. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  private static final Duration STALL = Duration.ofSeconds(10);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /** A wait, with the servers that the stream had kept until it began. */
  private record Wait(Deadline graceEnd, List<String> kept) {}

  private final Node node;
  private final SoleReplicas sole;
  private final Set<StreamId> leaderless = new LinkedHashSet<>(List.of(META));
  private final Map<StreamId, Wait> waits = new HashMap<>();
  private final Map<StreamId, List<String>> announced = new ConcurrentHashMap<>();
  private final Map<StreamId, Deadline> stalls = new ConcurrentHashMap<>();
  private Deadline nextCheck = Deadline.PAST;

  LossWaits(Node node, SoleReplicas sole) {
    this.node = node;
    this.sole = sole;
  }

  /** Whether the change under way takes a server from a stream, and is no move or scale. */
  static boolean hasReplaced(Assignment stream, String peer) {
    return stream
        .change()
        .filter(
            change -> !change.target().peers().contains(peer) || change.dropped().contains(peer))
        .filter(change -> !change.isMove())
        .filter(
            change -> change.originConfig().known().numReplicas() == stream.config().numReplicas())
        .isPresent();
  }

  /** Looks at a stream whose assignment or group has changed. */
  void review(StreamId id) {
    leaderless.add(id);
  }

  private Optional<ConsensusGroup> group(StreamId id) {
    return (id.equals(META) ? node.meta().group() : node.group(id))
        .filter(group -> group.status().leader().isEmpty());
  }

  /** The peers for whose stores a stream waits; empty if it does not wait. Thread: any. */
  List<String> awaited(StreamId id) {
    if (sole.waits(id)) {
      return List.of(node.self());
    }
    GroupStatus status = group(id).map(ConsensusGroup::status).orElse(null);
    if (status == null || !status.awaited().isEmpty()) {
      return status == null ? List.of() : status.awaited();
    }
    if (id.equals(META)) { // a server that is no voter learns of it from the others
      return node.peers().online().stream()
          .filter(peer -> !peer.id().equals(node.self()))
          .map(Peer::meta)
          .filter(part -> part.group().equals(node.peers().own().meta().group()))
          .flatMap(part -> part.lost().stream())
          .distinct()
          .toList();
    }
    // An empty server opens no replica, and so reports nothing, before it has the meta state.
    List<String> ofMeta = awaited(META);
    return Reconciler.voters(status).stream()
        .filter(peer -> ofMeta.contains(peer) && (isEmpty(peer) || !node.peers().isOnline(peer)))
        .toList();
  }

  boolean isEmpty(String peer) {
    return node.peers().get(peer).filter(heard -> heard.meta().isEmpty()).isPresent();
  }

  /** Whether a wait has lasted long enough to need an operator. Thread: any. */
  boolean isAnnounced(StreamId id) {
    return announced.containsKey(id);
  }

  /** Whether the group of a stream has had no leader for longer than an election. Thread: any. */
  boolean hasStalled(StreamId id) {
    Deadline end = stalls.get(id);
    return end != null && end.isOver();
  }

  /** The waits that have been announced, the meta group's first. Thread: any. */
  List<StreamId> announced() {
    return announced.keySet().stream()
        .sorted(Comparator.comparing(StreamId::account).thenComparing(StreamId::name))
        .toList();
  }

  /** All that wait at this moment. */
  List<StreamId> all() {
    return leaderless.stream().filter(id -> !awaited(id).isEmpty()).toList();
  }

  /** The fields {@code account}, {@code stream} and {@code servers} of a wait. Thread: any. */
  Map<String, Object> fields(StreamId id) {
    Map<String, Object> fields = id.fields();
    fields.put("servers", names(id));
    return fields;
  }

  /** Says for which servers it waits. Thread: any. */
  String describe(StreamId id) {
    return "waits for the servers " + names(id) + ", whose stores may have acknowledged data";
  }

  private List<String> names(StreamId id) {
    List<String> now = awaited(id);
    return (now.isEmpty() ? announced.getOrDefault(id, now) : now)
        .stream().map(node::nameOf).sorted().toList();
  }

  static String title(StreamId id) {
    return id.equals(META) ? "meta group" : "stream " + id;
  }

  /** Gives up what only the stores of the awaited peers had. */
  void accept(StreamId id) {
    List<String> peers = awaited(id);
    LOG.warn(
        "JetStream {} gives up what only the stores of the servers {} had", title(id), names(id));
    sole.accept(id);
    group(id).ifPresent(group -> group.acceptLoss(peers));
  }

  void tick() {
    if (!nextCheck.isOver()) {
      return;
    }
    nextCheck = node.environment().deadline(CHECK_INTERVAL);
    List.copyOf(leaderless).forEach(this::track);
    if (waits.containsKey(META)) {
      group(META).ifPresent(this::confirmMetaVoters);
    } else if (!waits.isEmpty()) {
      List<StreamId> earlier = leaderless.stream().filter(waits::containsKey).toList();
      node.meta()
          .sync(node.environment().deadline(CHECK_INTERVAL.multipliedBy(4)))
          .thenRun(() -> earlier.forEach(this::compareWithAssignment));
    }
  }

  private void track(StreamId id) {
    if (group(id).isPresent()) {
      stalls.putIfAbsent(id, node.environment().deadline(STALL));
    } else {
      stalls.remove(id);
    }
    List<String> peers = awaited(id);
    if (peers.isEmpty()) {
      waits.remove(id);
      announced.remove(id);
      if (!id.equals(META) && group(id).isEmpty() && !isMissing(id)) {
        leaderless.remove(id);
      }
      return;
    }
    Wait wait =
        waits.computeIfAbsent(
            id,
            same ->
                new Wait(
                    node.environment().deadline(GRACE),
                    node.state().stream(id).map(LossWaits::kept).orElse(List.of())));
    if (wait.graceEnd().isOver() && !peers.equals(announced.put(id, peers))) {
      // A server that is offline may only be slow to start.
      LOG.atLevel(peers.stream().allMatch(node.peers()::isOnline) ? Level.ERROR : Level.WARN)
          .log("JetStream {} {}: {}", title(id), describe(id), REMEDY);
    }
  }

  private static List<String> kept(Assignment stream) {
    return stream.target().peers().stream().filter(peer -> !hasReplaced(stream, peer)).toList();
  }

  private boolean isMissing(StreamId id) {
    return node.replica(id).isEmpty()
        && node.state().stream(id).filter(each -> each.peers().contains(node.self())).isPresent();
  }

  /** A leader takes a voter from the meta group only after the removal of its server. */
  private void confirmMetaVoters(ConsensusGroup group) {
    List<String> voters = Reconciler.voters(group.status());
    if (voters.stream().noneMatch(node.state()::isRemoved)) {
      group.confirmVoters(voters);
    }
  }

  private void compareWithAssignment(StreamId id) {
    Wait wait = waits.get(id);
    Assignment stream = node.state().stream(id).orElse(null);
    ConsensusGroup group = group(id).orElse(null);
    if (wait == null
        || stream == null
        || group == null
        || !group.name().equals(stream.founding().group())) {
      return;
    }
    if (stream.change().isEmpty()) {
      group.confirmVoters(stream.peers());
    }
    List<String> peers = group.status().awaited();
    // A replacement that began before the loss says nothing about it.
    boolean areRemoved =
        peers.stream()
            .allMatch(
                peer ->
                    node.state().isRemoved(peer)
                        || wait.kept().contains(peer) && hasReplaced(stream, peer));
    group.confirmUnused(peers.stream().filter(peer -> node.hasKeptStore(peer, stream)).toList());
    if (areRemoved) {
      group.acceptLoss(peers);
    }
  }
}
