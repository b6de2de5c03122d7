package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.GroupStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Five simulated servers with one replicated stream. It stands in for the meta group: it opens and
 * deletes replicas and changes the members until they are the wanted ones.
 */
public final class SimulatedCluster {

  static final List<String> NAMES = List.of("a", "b", "c", "d", "e");

  private final SimulatedWorld world;
  private final StreamConfig config;
  private final GroupHost.Limits limits;
  private final Map<String, SimulatedServer> servers = new TreeMap<>();
  private final Map<Long, String> leaders = new HashMap<>();

  /** The wanted members, and former ones until the group has removed them. */
  private final Set<String> holders = new TreeSet<>();

  private List<String> wanted = List.of();

  SimulatedCluster(SimulatedWorld world, StreamConfig config, GroupHost.Limits limits) {
    this.world = world;
    this.config = config;
    this.limits = limits;
    NAMES.forEach(name -> start(name, new SimulatedStore(world)));
  }

  /** A stream that keeps everything on the subjects {@code s.*}. */
  public static StreamConfig.Builder stream() {
    return StreamConfig.builder()
        .name(SimulatedServer.STREAM)
        .subjects(List.of("s.*"))
        .allowDirect(true)
        .duplicateWindow(Duration.ofHours(1));
  }

  /** Founds the group on the first servers. */
  void found(int replicas) {
    want(NAMES.subList(0, replicas));
    wanted.forEach(name -> server(name).open(config, new GroupSpec("G", wanted, true, "")));
    awaitHealth();
    reconcile();
  }

  SimulatedServer server(String name) {
    return servers.get(name);
  }

  List<SimulatedServer> members() {
    return wanted.stream().map(servers::get).toList();
  }

  void want(List<String> members) {
    wanted = List.copyOf(members);
    holders.addAll(members);
  }

  /** Starts a server unless it runs. */
  void start(String name, SimulatedStore store) {
    if (!servers.containsKey(name) || !server(name).isUp()) {
      world.note(name + " starts");
      servers.put(
          name, new SimulatedServer(world, name, store, limits, status -> watch(name, status)));
    }
  }

  private void watch(String name, GroupStatus status) {
    world.note(
        name
            + " term "
            + status.term()
            + " leader "
            + status.leader()
            + " last "
            + status.last()
            + " applied "
            + status.applied()
            + (status.isCatchingUp() ? " catching up " : " ")
            + voters(status));
    if (status.leader().equals(name)) {
      assertEquals(
          leaders.computeIfAbsent(status.term(), any -> name), name, "two leaders in one term");
    }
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
            .filter(
                each ->
                    each.group().isPresent()
                        && each.stream().orElseThrow().replica().group().hasLease())
            .toList();
    assertTrue(leading.size() <= 1, "two leaders have a lease");
    return leading.stream().findAny();
  }

  private void reconcile() {
    world.after(SimulatedWorld.SECOND / 2, this::reconcile);
    for (SimulatedServer server : servers.values()) {
      if (server.stream().isPresent() && !holders.contains(server.name())) {
        server.ask(server.streams.delete(SimulatedServer.STREAM));
      } else if (server.stream().isEmpty() && holders.contains(server.name())) {
        server.open(config, new GroupSpec("G", List.copyOf(holders), false, ""));
      }
    }
    leader().ifPresent(this::changeMembers);
  }

  private void changeMembers(SimulatedServer leader) {
    ConsensusGroup group = leader.group().orElseThrow();
    List<String> voters = voters(group.status());
    if (!voters.containsAll(wanted)) {
      wanted.forEach(name -> leader.ask(group.addMember(name)));
    } else if (!wanted.contains(leader.name())) {
      leader.ask(group.transferLeadership(world.any(wanted)));
    } else {
      holders.stream()
          .filter(name -> !wanted.contains(name))
          .forEach(
              name -> leader.ask(group.removeMember(name)).thenRun(() -> holders.remove(name)));
    }
  }

  /** Whether the wanted members and no others have a replica and vote. */
  boolean isSettled() {
    return holders.size() == wanted.size()
        && servers.values().stream()
            .allMatch(each -> each.streams.names().isEmpty() != wanted.contains(each.name()))
        && leader()
            .filter(each -> voters(each.group().orElseThrow().status()).containsAll(wanted))
            .isPresent();
  }

  /** Whether all members are intact and have applied the whole log. */
  boolean isHealthy() {
    if (!isSettled()) {
      return false;
    }
    long last = leader().orElseThrow().group().orElseThrow().status().last();
    return members().stream()
        .allMatch(
            each ->
                each.group()
                    .map(ConsensusGroup::status)
                    .filter(
                        status ->
                            !status.isCatchingUp()
                                && status.applied() == last
                                && status.last() == last)
                    .isPresent());
  }

  void awaitHealth() {
    world.await("all replicas to be current", this::isHealthy);
  }
}
