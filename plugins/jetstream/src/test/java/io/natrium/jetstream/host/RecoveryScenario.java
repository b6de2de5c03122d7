package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.raft.GroupHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * One seeded run with the meta group, in which any number of servers stay down or return on other
 * {@link Volumes}, under {@link Faults} and the changes of an operator. Owner: the thread of the
 * test.
 */
@NullMarked
final class RecoveryScenario {

  private static final int ROUNDS = 2;

  private final SimulatedWorld world;
  private final Random random;
  private final boolean allowsUncleanElection;
  private final LossReports reports;
  private final SimulatedCluster cluster;
  private final SimulatedOperator operator;
  private final Faults faults;
  private final Volumes volumes;
  private final AckedMessages acked;

  RecoveryScenario(SimulatedWorld world) {
    this.world = world;
    random = world.random;
    allowsUncleanElection = random.nextBoolean();
    reports = new LossReports(world);
    GroupHost.Limits limits =
        new GroupHost.Limits(world.any(List.of(0, 3000, 1 << 20)), world.any(List.of(500, 20_000)));
    cluster = new SimulatedCluster(world, limits, world.any(List.of(3, 3, 3, 4, 4, 5)), reports);
    operator = new SimulatedOperator(world, cluster);
    operator.onRemoval(() -> reports.hasConsent = true);
    faults = new Faults(world, cluster);
    volumes = new Volumes(world);
    acked = new AckedMessages(world);
  }

  /** Runs and checks. */
  void run() throws IOException {
    try {
      world.await("the meta group", operator::isSettled);
      for (int round = 0; round < ROUNDS && !operator.seesTwoMetaGroups(); round++) {
        if (operator.assignment().isEmpty()) {
          operator.create();
          world.await("the stream", operator::isSettled);
        }
        round();
      }
    } finally {
      cluster.running().forEach(server -> world.note(server.host.describe()));
    }
  }

  private void round() throws IOException {
    reports.allowsUncleanElection = allowsUncleanElection;
    LossRule rule = new LossRule(world, cluster, operator, acked, reports);
    List<Volumes.Kind> kinds =
        Arrays.stream(Volumes.Kind.values()).filter(kind -> random.nextInt(5) < 2).toList();
    boolean isEventful = kinds.isEmpty() || random.nextBoolean();
    world.note("a round with the stores " + kinds + ", unclean elections " + allowsUncleanElection);
    traffic(rule);
    for (SimulatedServer server : cluster.servers()) {
      volumes.snapshot(server);
    }
    int phases = 2 + random.nextInt(2);
    for (int phase = 0; phase < phases; phase++) {
      exchangeServers(rule, phase == 0 ? List.of() : kinds);
      for (int step = 0, served = 0; step < 8 && served < 3; step++) {
        if (isEventful) {
          disturb();
        }
        served += cluster.running().stream().anyMatch(server -> server.host.leads()) ? 1 : 0;
        traffic(rule);
        world.pass(random.nextLong(3 * SECOND / 2));
        rule.observe();
      }
    }
    recover(rule);
  }

  /** Leaves a few servers down, and runs all others, some of them on another store. */
  private void exchangeServers(LossRule rule, List<Volumes.Kind> kinds) throws IOException {
    List<SimulatedServer> servers = new ArrayList<>(cluster.servers());
    Collections.shuffle(servers, random);
    if (random.nextInt(4) > 0) { // those that lag return, and those that know more leave
      servers.sort(Comparator.comparing(server -> server.stream().isEmpty()));
    }
    int down = world.any(List.of(0, 1, 1, 1, servers.size() / 2, 2));
    int percent = kinds.isEmpty() ? 0 : world.any(List.of(20, 50, 80));
    for (SimulatedServer server : servers) {
      boolean staysDown = down-- > 0;
      boolean forgets = !staysDown && random.nextInt(100) < percent;
      if (server.isUp() && (staysDown || forgets)) {
        world.note(server.name() + " stops");
        server.crash();
      }
      if (forgets) {
        Volumes.Kind kind = world.any(kinds);
        rule.replaced(kind);
        cluster.start(server.name(), volumes.replace(server, kind));
      } else if (!staysDown) {
        cluster.start(server.name(), server.store);
      }
    }
    rule.observe();
  }

  private void disturb() {
    if (!cluster.running().isEmpty()) {
      SimulatedServer server = world.any(cluster.running());
      switch (random.nextInt(5)) {
        case 0 -> faults.injectAt(server);
        case 1, 2 -> operator.changeAny(server);
        default -> {}
      }
    }
  }

  private void traffic(LossRule rule) {
    for (int left = 1 + random.nextInt(6); left > 0; left--) {
      acked.step(world.any(cluster.servers()));
      world.pass(random.nextLong(20 * MILLISECOND));
    }
    rule.observe();
  }

  /** Starts all servers. If a group then waits for lost stores, the operator gives them up. */
  private void recover(LossRule rule) {
    cluster.servers().forEach(server -> cluster.start(server.name(), server.store));
    rule.observe();
    faults.awaitEnd();
    world.note("calm");
    boolean isSettled = settles(rule, 8 * SECOND);
    // A server that was catching up may show its loss only later.
    for (int left = 3; left > 0 && !isSettled; left--) {
      if (rule.hasDiskForgotten()) {
        world.note("the loss is accepted");
        reports.hasConsent = true;
        world.any(cluster.running()).host.cluster.consent().acceptAll();
      }
      isSettled = settles(rule, 20 * SECOND);
    }
    acked.continueFrom(rule.check());
    assertTrue(
        isSettled || rule.hasDiskForgotten() && operator.seesTwoMetaGroups(),
        "the cluster does not recover");
  }

  /** Waits until the cluster has been settled for longer than a heartbeat. */
  private boolean settles(LossRule rule, long maxTime) {
    int streak = 0;
    for (long end = world.now() + maxTime; streak < 4 && (streak > 0 || world.now() < end); ) {
      world.pass(SECOND / 2);
      rule.observe();
      streak = operator.isSettled() ? streak + 1 : 0;
    }
    return streak > 0;
  }
}
