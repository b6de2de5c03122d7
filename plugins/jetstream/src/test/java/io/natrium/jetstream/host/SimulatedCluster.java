package io.natrium.jetstream.host;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.shared.raft.GroupHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Up to five simulated servers with the replicated stream {@code S}, and any further ones. */
public final class SimulatedCluster {

  static final List<String> NAMES = List.of("a", "b", "c", "d", "e");

  private final SimulatedWorld world;
  private final GroupHost.Limits limits;
  private final SimulatedGroup main;
  private final Function<SimulatedServer, SimulatedHost> hosts;
  private final Map<String, SimulatedServer> servers = new TreeMap<>();

  /** The latest group of each stream name. */
  private final Map<String, SimulatedGroup> groups = new TreeMap<>();

  /** Starts five servers, on which {@link SimulatedGroup} stands in for the meta group. */
  SimulatedCluster(SimulatedWorld world, StreamConfig config, GroupHost.Limits limits) {
    this(world, config, limits, NAMES.size(), server -> null);
    reconcile();
  }

  /** Starts servers that have a meta group. */
  SimulatedCluster(SimulatedWorld world, GroupHost.Limits limits, int size, LossReports reports) {
    this(
        world,
        stream().build(),
        limits,
        size,
        server -> new SimulatedHost(world, server, size, reports));
  }

  private SimulatedCluster(
      SimulatedWorld world,
      StreamConfig config,
      GroupHost.Limits limits,
      int size,
      Function<SimulatedServer, SimulatedHost> hosts) {
    this.world = world;
    this.limits = limits;
    this.hosts = hosts;
    main = new SimulatedGroup(world, servers, config, "G");
    NAMES.subList(0, size).forEach(name -> start(name, new SimulatedStore(world)));
  }

  /** A stream that keeps everything on the subjects {@code s.*}. */
  public static StreamConfig.Builder stream() {
    return StreamConfig.builder()
        .name(SimulatedServer.STREAM)
        .subjects(List.of("s.*"))
        .allowDirect(true)
        .duplicateWindow(Duration.ofHours(1));
  }

  /** Founds the group of {@code S} on the first servers. */
  void found(int replicas) {
    groups.put(SimulatedServer.STREAM, main);
    main.found(NAMES.subList(0, replicas));
    awaitHealth();
  }

  /** Begins to found the group of another stream on the first servers. */
  SimulatedGroup found(StreamConfig config, String name) {
    SimulatedGroup group = new SimulatedGroup(world, servers, config, name);
    groups.put(config.name(), group);
    group.found(NAMES.subList(0, config.numReplicas()));
    return group;
  }

  /** The group of {@code S}. */
  SimulatedGroup main() {
    return main;
  }

  List<SimulatedGroup> groups() {
    return List.copyOf(groups.values());
  }

  SimulatedServer server(String name) {
    return servers.get(name);
  }

  List<SimulatedServer> servers() {
    return List.copyOf(servers.values());
  }

  List<SimulatedServer> running() {
    return servers.values().stream().filter(SimulatedServer::isUp).toList();
  }

  List<SimulatedServer> members() {
    return main.members();
  }

  Optional<SimulatedServer> leader() {
    return main.leader();
  }

  /** Starts a server unless it runs. */
  void start(String name, SimulatedStore store) {
    if (!servers.containsKey(name) || !server(name).isUp()) {
      world.note(name + " starts");
      servers.put(
          name,
          new SimulatedServer(
              world,
              name,
              store,
              limits,
              (account, stream, status) -> groups.get(stream).watch(name, status),
              hosts));
    }
  }

  private void reconcile() {
    world.after(SimulatedWorld.SECOND / 2, this::reconcile);
    groups.values().forEach(SimulatedGroup::reconcile);
  }

  void awaitHealth() {
    world.await(
        "all replicas to be current",
        () -> groups.values().stream().allMatch(SimulatedGroup::isHealthy));
  }
}
