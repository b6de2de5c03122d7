package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.shared.raft.GroupHost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** One seeded run of clients against a replicated stream under faults, and its verdict. */
final class ReplicationSimulation {

  private static final int FAULTS = 12;

  private enum Kind {
    LOG,
    BUCKET,
    WORK_QUEUE
  }

  private enum Fault {
    CRASH,
    POWER_LOSS,
    PAUSE,
    ISOLATION,
    ONE_WAY_CUT,
    BAD_NETWORK,
    SLOW_DISK,
    FULL_DISK,
    TRANSFER,
    MOVE,
    EMPTY_DISK,
    DAMAGED_TAIL,
    DAMAGED_MESSAGE
  }

  private final SimulatedWorld world;
  private final Random random;
  private final Kind kind;
  private final boolean isHarsh;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;

  private boolean failsReads;
  private boolean hasSlowReads;

  /** When the last fault ends. */
  private long calm;

  /**
   * Prepares a run.
   *
   * @param isHarsh whether followers have little room, and a lost disk comes with a damaged message
   *     elsewhere
   */
  ReplicationSimulation(SimulatedWorld world, boolean isHarsh) {
    this.isHarsh = isHarsh;
    this.world = world;
    random = world.random;
    kind = world.any(List.of(Kind.values()));
    StreamConfig config =
        SimulatedCluster.stream()
            .maxMsgsPerSubject(kind == Kind.BUCKET ? 2 : -1)
            .retention(kind == Kind.WORK_QUEUE ? Retention.WORKQUEUE : Retention.LIMITS)
            .build();
    int retained = world.any(List.of(0, 3000, 1 << 20));
    cluster =
        new SimulatedCluster(
            world,
            config,
            new GroupHost.Limits(retained, isHarsh ? 2000 : 1 << 30, 500, 48 << 20, 0, 0));
    clients = new SimulatedClients(world);
  }

  /**
   * Lets the reads of some or all servers fail for a while, along with half of the other faults.
   */
  ReplicationSimulation withFailingReads() {
    failsReads = true;
    return this;
  }

  /** Lets every read that is not cached take a while. */
  ReplicationSimulation withSlowReads() {
    hasSlowReads = true;
    return this;
  }

  private void slowReads() {
    for (String name : SimulatedCluster.NAMES) {
      SimulatedStore store = cluster.server(name).store;
      store.loadTime = world.any(List.of(MILLISECOND, 5 * MILLISECOND, 40 * MILLISECOND));
    }
  }

  private void failReads() {
    boolean isEverywhere = random.nextBoolean();
    for (SimulatedServer each : cluster.members()) {
      if (isEverywhere || random.nextBoolean()) {
        world.note("reads fail at " + each.name());
        each.store.isUnreadable = true;
        later(() -> each.store.isUnreadable = false);
      }
    }
  }

  /** Runs and checks; returns how many messages were stored. */
  int run() {
    world.note(kind.name());
    cluster.found(world.any(List.of(1, 2, 3, 3, 3, 3, 4, 5)));
    SimulatedServer first = cluster.leader().orElseThrow();
    world.await(
        first.ask(
            first.consumers.create(
                "S", SimulatedClients.worker(), AccountConsumers.Action.ANY, 0)));
    for (int fault = 0; fault < FAULTS; fault++) {
      for (int bursts = random.nextInt(8); bursts > 0; bursts--) {
        world.pass(random.nextLong(SECOND));
        traffic();
      }
      if (hasSlowReads) {
        slowReads();
      }
      SimulatedServer any = world.any(cluster.members());
      inject(
          world.any(List.of(Fault.values())),
          random.nextBoolean() ? any : cluster.leader().orElse(any));
      if (failsReads && random.nextBoolean()) {
        failReads();
      }
      traffic();
    }
    awaitCalm();
    check();
    return clients.stored().size();
  }

  /** Ends with requests in flight. */
  private void traffic() {
    for (int left = 1 + random.nextInt(8); left > 0; left--) {
      switch (random.nextInt(kind == Kind.WORK_QUEUE ? 7 : 9)) {
        case 0 -> clients.repeat();
        case 1 -> clients.publishExpecting();
        case 2 -> clients.pull();
        case 7, 8 -> clients.get();
        default -> clients.publish();
      }
      world.pass(random.nextLong(4 * MILLISECOND));
    }
  }

  private void inject(Fault fault, SimulatedServer server) {
    world.note(fault + " " + server.name());
    switch (fault) {
      case CRASH -> crash(server, server.store);
      case POWER_LOSS -> cluster.members().forEach(each -> crash(each, each.store));
      case PAUSE -> server.pause(later(() -> {}));
      case ISOLATION ->
          cut(
              SimulatedCluster.NAMES.stream()
                  .flatMap(other -> List.of(server.name() + other, other + server.name()).stream())
                  .toList());
      case ONE_WAY_CUT -> cut(List.of(server.name() + world.any(cluster.members()).name()));
      case BAD_NETWORK -> {
        world.unreliability = random.nextInt(40);
        world.latency = random.nextLong(200 * MILLISECOND);
        later(() -> world.unreliability = 0);
        later(() -> world.latency = MILLISECOND);
      }
      case SLOW_DISK -> {
        server.store.slowness = 2 * SECOND;
        later(() -> server.store.slowness = 4 * MILLISECOND);
      }
      case FULL_DISK -> {
        server.store.full(true);
        later(() -> server.store.full(false));
      }
      case TRANSFER -> server.group().ifPresent(group -> server.ask(group.transferLeadership("")));
      case MOVE -> move();
      default -> destroy(fault);
    }
  }

  /** Ends a fault after a time, which it returns. */
  private long later(Runnable end) {
    long time = random.nextLong(world.any(List.of(SECOND / 10, 4 * SECOND, 8 * SECOND)));
    calm = Math.max(calm, world.now() + time);
    world.after(time, end);
    return time;
  }

  private void crash(SimulatedServer server, SimulatedStore store) {
    if (server.isUp()) {
      server.crash();
      later(() -> cluster.start(server.name(), store));
    }
  }

  private void cut(List<String> directions) {
    world.cuts.addAll(directions);
    later(() -> directions.forEach(world.cuts::remove));
  }

  private void move() {
    if (cluster.isSettled()) {
      List<String> names = new ArrayList<>(SimulatedCluster.NAMES);
      Collections.shuffle(names, random);
      List<String> wanted = names.subList(0, world.any(List.of(1, 2, 3, 3, 3, 5)));
      world.note("to " + wanted);
      cluster.want(wanted);
    }
  }

  /** Takes data from one replica while the others are intact; no group survives more for sure. */
  private void destroy(Fault fault) {
    awaitCalm();
    long everywhere =
        cluster.leader().orElseThrow().stream().orElseThrow().messages().lastSequence();
    traffic();
    if (cluster.members().size() == 1) {
      return;
    }
    SimulatedServer server = world.any(cluster.members());
    world.note("hits " + server.name());
    if (fault == Fault.DAMAGED_MESSAGE) {
      server.store.damage(anyId(Long.MAX_VALUE));
      server.store.awaitScrub();
    } else {
      server.store.damageTail();
      crash(server, fault == Fault.EMPTY_DISK ? new SimulatedStore(world) : server.store);
    }
    if (isHarsh && fault == Fault.EMPTY_DISK && cluster.members().size() > 2) {
      SimulatedServer second = world.any(cluster.members());
      world.note("and " + second.name());
      second.store.damage(anyId(everywhere));
      second.store.scrub();
    }
  }

  private String anyId(long maxSequence) {
    return clients
        .stored()
        .getOrDefault(random.nextLong(Math.min(maxSequence, clients.stored().size()) + 1), "");
  }

  private void awaitCalm() {
    world.pass(Math.max(0, calm - world.now()));
    cluster.awaitHealth();
  }

  private void check() {
    int before = clients.stored().size();
    world.await(
        "a publish to succeed",
        () -> {
          clients.publish();
          return clients.stored().size() > before;
        });
    world.pass(3 * SECOND);
    world.await(
        "all messages to be delivered",
        () -> {
          clients.pull();
          return cluster.isHealthy() && isConsumed(cluster.leader().orElseThrow().messages());
        });
    Map<Long, String> messages = cluster.leader().orElseThrow().messages();
    messages.forEach(clients::see);
    switch (kind) {
      case LOG -> assertEquals(clients.stored(), messages);
      case WORK_QUEUE -> assertEquals(clients.stored().keySet(), clients.delivered());
      case BUCKET -> assertTrue(messages.containsKey(Collections.max(clients.stored().keySet())));
    }
    for (SimulatedServer each : cluster.members()) {
      assertEquals(messages, each.messages(), "replica " + each.name());
      clients.assertIdsKnownTo(each);
      assertEquals(0, each.store.probe.blockingReads, "blocking reads at " + each.name());
      assertEquals(
          messages.size(),
          each.store.probe.live(each.stream().orElseThrow().number()),
          "messages in the journal of " + each.name());
    }
  }

  private boolean isConsumed(Map<Long, String> messages) {
    return kind == Kind.WORK_QUEUE
        ? messages.isEmpty()
        : clients.delivered().containsAll(messages.keySet());
  }
}
