package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.natrium.shared.raft.GroupHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** One seeded run of {@linkplain Workload workloads} under {@link Faults} and data loss. */
final class ReplicationSimulation {

  private static final int FAULTS = 8;

  private enum Loss {
    EMPTY_DISK,
    DAMAGED_TAIL,
    DAMAGED_MESSAGE
  }

  private final SimulatedWorld world;
  private final Random random;

  /** Whether followers have little room, and a lost disk comes with a damaged message elsewhere. */
  private final boolean isHarsh;

  /** The server with the unreplicated streams, which would not survive the loss of its data. */
  private final String home;

  private final SimulatedCluster cluster;
  private final Faults faults;
  private final OrderWorkload ordered;
  private final List<Workload> workloads;

  /** A crash forgets what a scrub has found, so these are scrubbed again once it is calm. */
  private final List<SimulatedStore> damaged = new ArrayList<>();

  ReplicationSimulation(SimulatedWorld world) {
    this.world = world;
    random = world.random;
    isHarsh = random.nextBoolean();
    home = world.any(SimulatedCluster.NAMES.subList(0, 3));
    OrderWorkload.Kind kind = world.any(List.of(OrderWorkload.Kind.values()));
    int retained = world.any(List.of(0, 3000, 1 << 20));
    int piece = world.any(List.of(500, 4000, 20_000));
    cluster =
        new SimulatedCluster(
            world,
            kind.config(),
            new GroupHost.Limits(retained, isHarsh ? 2000 : 1 << 30, piece, 48 << 20));
    faults = new Faults(world, cluster);
    ordered = new OrderWorkload(world, cluster, kind);
    workloads = List.of(ordered, new ChangeWorkload(world, cluster, home));
  }

  /** Runs and checks. */
  void run() {
    boolean hasSlowReads = random.nextInt(3) == 0;
    boolean failsReads = random.nextBoolean();
    for (int fault = 0; fault < FAULTS; fault++) {
      for (int bursts = random.nextInt(8); bursts > 0; bursts--) {
        world.pass(random.nextLong(SECOND));
        traffic();
      }
      if (hasSlowReads) {
        faults.slowReads();
      }
      if (random.nextInt(5) == 0) {
        destroy(world.any(List.of(Loss.values())));
      } else {
        faults.injectAny();
      }
      if (failsReads && random.nextBoolean()) {
        faults.failReads();
      }
      traffic();
    }
    awaitCalm();
    workloads.forEach(Workload::checkAtEnd);
    cluster.servers().forEach(ReplicationSimulation::checkLog);
  }

  /** Ends with requests in flight. */
  private void traffic() {
    for (int left = 1 + random.nextInt(8); left > 0; left--) {
      workloads.forEach(Workload::step);
      world.pass(random.nextLong(4 * MILLISECOND));
    }
  }

  /** Takes data from one server while the others are intact; no group survives more for sure. */
  private void destroy(Loss loss) {
    awaitCalm();
    String everywhere = ordered.anyId();
    traffic();
    if (cluster.members().size() == 1) {
      return;
    }
    SimulatedServer server =
        world.any(
            cluster.members().stream()
                .filter(each -> loss == Loss.DAMAGED_MESSAGE || !each.name().equals(home))
                .toList());
    world.note(loss + " " + server.name());
    switch (loss) {
      case DAMAGED_MESSAGE -> damage(server, ordered.anyId());
      case DAMAGED_TAIL -> {
        server.store.damageTail();
        faults.crash(server, server.store, random.nextBoolean());
      }
      case EMPTY_DISK -> {
        faults.crash(server, new SimulatedStore(world), false);
        SimulatedServer second = world.any(cluster.members());
        if (isHarsh && cluster.members().size() > 2 && second.isUp()) {
          damage(second, everywhere);
        }
      }
    }
  }

  private void damage(SimulatedServer server, String id) {
    world.note("damages " + id + " at " + server.name());
    server.store.damage(id);
    damaged.add(server.store);
    server.store.awaitScrub();
  }

  private void awaitCalm() {
    faults.awaitEnd();
    damaged.forEach(SimulatedStore::awaitScrub);
    damaged.clear();
    workloads.forEach(Workload::checkWhenCalm);
    cluster.awaitHealth();
  }

  private static void checkLog(SimulatedServer server) {
    assertEquals(0, server.store.probe.blockingReads, "blocking reads at " + server.name());
    for (long stream : server.store.probe.liveStreams()) {
      assertNotNull(
          server.shard().table().find(stream),
          server.name() + " keeps messages of a deleted stream");
    }
  }
}
