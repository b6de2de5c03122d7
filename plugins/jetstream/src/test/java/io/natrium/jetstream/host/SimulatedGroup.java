package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.Group;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.shared.raft.MemberState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;

/**
 * The replicas of one stream. It stands in for the meta group: it opens and deletes replicas and
 * changes the members until they are the wanted ones. Owner: the thread of the test.
 */
@NullMarked
final class SimulatedGroup {

  private final SimulatedWorld world;
  private final Map<String, SimulatedServer> servers;
  private final StreamConfig config;
  private final String name;
  private final long created;
  private final Map<Long, String> leaders = new HashMap<>();

  /** The wanted members, and former ones until the group has removed them. */
  private final Set<String> holders = new TreeSet<>();

  /** The stores of the founders that have not taken part yet. */
  private final Set<SimulatedStore> founders = new HashSet<>();

  /** The processes that are opening or deleting their replica. */
  private final Set<SimulatedServer> busy = new HashSet<>();

  private final Set<String> caughtUp = new HashSet<>();
  private List<String> wanted = List.of();

  /**
   * Makes a group without members.
   *
   * @param servers a live view of the processes by name
   */
  SimulatedGroup(
      SimulatedWorld world,
      Map<String, SimulatedServer> servers,
      StreamConfig config,
      String name) {
    this.world = world;
    this.servers = servers;
    this.config = config;
    this.name = name;
    created = SimulatedServer.EPOCH + world.now();
  }

  void found(List<String> members) {
    want(members);
    members().forEach(server -> founders.add(server.store));
    reconcile();
  }

  void want(List<String> members) {
    wanted = List.copyOf(members);
    holders.addAll(members);
  }

  /** Deletes the stream for good. */
  void delete() {
    wanted = List.of();
    holders.clear();
    reconcile();
  }

  List<SimulatedServer> members() {
    return wanted.stream().map(servers::get).toList();
  }

  private Optional<Group> member(SimulatedServer server) {
    return server.stream(config.name())
        .filter(stream -> !isStale(stream))
        .map(Stream::replica)
        .map(Replica::group);
  }

  /** Damage can take the record that has deleted an earlier stream of the name. */
  private boolean isStale(Stream stream) {
    return stream.created() < created;
  }

  /** Takes a status that the replica of a server reports. */
  void watch(String server, GroupStatus status) {
    world.note(server + " " + name + " " + describe(status));
    assertNotEquals(MemberState.FAILED, status.state(), status.reason());
    assertNotEquals(MemberState.DIVERGED, status.state(), status.reason());
    if (status.isCatchingUp()) {
      caughtUp.add(server);
    }
    if (status.leader().equals(server)) {
      assertEquals(
          leaders.computeIfAbsent(status.term(), any -> server), server, "two leaders in one term");
    }
  }

  static String describe(GroupStatus status) {
    return status.state()
        + " term "
        + status.term()
        + " leader "
        + status.leader()
        + " last "
        + status.last()
        + " applied "
        + status.applied()
        + (status.isCatchingUp() ? " catching up " : " ")
        + voters(status);
  }

  boolean hasFetchedSnapshot(SimulatedServer server) {
    return caughtUp.contains(server.name());
  }

  /** The group begins again with its first term. */
  void forgetTerms() {
    leaders.clear();
  }

  private static List<String> voters(GroupStatus status) {
    return status.members().stream()
        .filter(GroupStatus.Member::isVoter)
        .map(GroupStatus.Member::peer)
        .toList();
  }

  Optional<SimulatedServer> leader() {
    List<SimulatedServer> leading =
        servers.values().stream()
            .filter(server -> member(server).filter(Group::hasLease).isPresent())
            .toList();
    assertTrue(leading.size() <= 1, "two leaders have a lease");
    return leading.stream().findAny();
  }

  void transfer(SimulatedServer from) {
    member(from).ifPresent(member -> from.ask(member.handle().transferLeadership("")));
  }

  /** Takes one step towards the wanted members. */
  void reconcile() {
    busy.removeIf(server -> !server.isUp());
    servers.values().stream()
        .filter(server -> server.isUp() && !busy.contains(server))
        .forEach(this::reconcile);
    if (!wanted.isEmpty()) {
      leader().ifPresent(this::changeMembers);
    }
  }

  private void reconcile(SimulatedServer server) {
    Optional<Stream> stream = server.stream(config.name());
    boolean holds = holders.contains(server.name());
    if (stream.isPresent() && wanted.isEmpty()) {
      track(server, server.streams.delete(config.name()));
    } else if (stream.isPresent() && (!holds || isStale(stream.get()))) {
      track(server, server.leave(config.name()));
    } else if (member(server).isPresent()) {
      founders.remove(server.store);
    } else if (holds) {
      GroupSpec spec =
          new GroupSpec(name, List.copyOf(holders), founders.contains(server.store), "");
      track(
          server, server.open(config, created, spec).thenRun(() -> founders.remove(server.store)));
    }
  }

  private void track(SimulatedServer server, CompletionStage<?> change) {
    busy.add(server);
    server.ask(change).whenComplete((result, failure) -> busy.remove(server));
  }

  private void changeMembers(SimulatedServer leader) {
    ConsensusGroup group = member(leader).orElseThrow().handle();
    List<String> voters = voters(group.status());
    if (!voters.containsAll(wanted)) {
      wanted.forEach(peer -> leader.ask(group.addMember(peer)));
    } else if (!wanted.contains(leader.name())) {
      leader.ask(group.transferLeadership(world.any(wanted)));
    } else {
      holders.stream()
          .filter(peer -> !wanted.contains(peer))
          .forEach(
              peer -> leader.ask(group.removeMember(peer)).thenRun(() -> holders.remove(peer)));
    }
  }

  private Optional<GroupStatus> status(SimulatedServer server) {
    return member(server).map(member -> member.handle().status());
  }

  /** Whether every server is known to have deleted the stream. */
  boolean isGone() {
    return wanted.isEmpty()
        && busy.isEmpty()
        && servers.values().stream()
            .allMatch(server -> server.isUp() && server.stream(config.name()).isEmpty());
  }

  /** Whether the wanted members and no others have a replica and vote. */
  boolean isSettled() {
    return !wanted.isEmpty()
        && holders.size() == wanted.size()
        && servers.values().stream()
            .allMatch(
                server ->
                    server.streams.find(config.name()).isPresent()
                        == wanted.contains(server.name()))
        && leader()
            .flatMap(this::status)
            .filter(status -> voters(status).containsAll(wanted))
            .isPresent();
  }

  /** Whether all members are intact and have applied the whole log. */
  boolean isHealthy() {
    if (!isSettled()) {
      return false;
    }
    long last = leader().flatMap(this::status).orElseThrow().last();
    return members().stream()
        .allMatch(
            server ->
                status(server)
                    .filter(
                        status ->
                            !status.isCatchingUp()
                                && status.applied() == last
                                && status.last() == last)
                    .isPresent());
  }
}
