package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;

import io.natrium.jetstream.host.Coverage.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * Faults that end by themselves and destroy no data, so any number of them may overlap. Owner: the
 * thread of the test.
 */
@NullMarked
final class Faults {

  private enum Fault {
    CRASH,
    CRASH_DURING_WRITE,
    POWER_LOSS,
    PAUSE,
    CLOCK_STEP,
    ISOLATION,
    ONE_WAY_CUT,
    BAD_NETWORK,
    SLOW_DISK,
    FULL_DISK,
    BAD_BUCKET,
    TRANSFER,
    MOVE
  }

  private final SimulatedWorld world;
  private final Random random;
  private final SimulatedCluster cluster;

  /** When the last fault ends. */
  private long calm;

  Faults(SimulatedWorld world, SimulatedCluster cluster) {
    this.world = world;
    this.cluster = cluster;
    random = world.random;
  }

  /** Hits a member of a group, most often its leader. */
  void injectAny() {
    SimulatedGroup group =
        world.any(cluster.groups().stream().filter(each -> !each.members().isEmpty()).toList());
    SimulatedServer any = world.any(group.members());
    Fault fault = world.any(List.of(Fault.values()));
    SimulatedServer server = random.nextBoolean() ? any : group.leader().orElse(any);
    world.note(fault + " " + server.name());
    switch (fault) {
      case TRANSFER -> group.transfer(server);
      case MOVE -> move(group);
      default -> inject(fault, group.members(), server);
    }
  }

  /** Hits the process, the disk or the network of a server. */
  void injectAt(SimulatedServer server) {
    Fault fault = world.any(List.copyOf(EnumSet.range(Fault.CRASH, Fault.FULL_DISK)));
    world.note(fault + " " + server.name());
    inject(fault, cluster.servers(), server);
  }

  private void inject(Fault fault, List<SimulatedServer> peers, SimulatedServer server) {
    switch (fault) {
      case CRASH -> crash(server, server.store, random.nextBoolean());
      case CRASH_DURING_WRITE -> crashDuringWrite(server);
      case POWER_LOSS -> peers.forEach(each -> crash(each, each.store, true));
      case PAUSE -> server.pause(later(() -> {}));
      case CLOCK_STEP -> {
        // Less than the duplicate window, which a restart can only measure by dates.
        server.store.clockAhead = random.nextLong(-1500 * SECOND, 1500 * SECOND);
        world.clockSteps++;
        later(
            () -> {
              server.store.clockAhead = 0;
              world.clockSteps++;
            });
      }
      case ISOLATION ->
          cut(
              SimulatedCluster.NAMES.stream()
                  .flatMap(other -> List.of(server.name() + other, other + server.name()).stream())
                  .toList());
      case ONE_WAY_CUT -> cut(List.of(server.name() + world.any(peers).name()));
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
      case BAD_BUCKET -> {
        world.bucket.unreliability = world.any(List.of(0, 30, 100));
        world.bucket.latency = world.any(List.of(20 * MILLISECOND, 3 * SECOND));
        later(() -> world.bucket.unreliability = 0);
        later(() -> world.bucket.latency = 20 * MILLISECOND);
      }
      default -> throw new IllegalArgumentException(fault + " needs a group");
    }
  }

  /** Caps all links so far that they queue, or stalls a disk, for a while. */
  void congest() {
    if (random.nextBoolean()) {
      world.bytesPerSecond = world.any(List.of(2000, 20_000, 200_000));
      world.note("links carry " + world.bytesPerSecond);
      later(
          () -> {
            world.bytesPerSecond = 0;
            calm = Math.max(calm, world.drainedAt());
          });
    } else {
      SimulatedServer server =
          cluster
              .leader()
              .filter(any -> random.nextBoolean())
              .orElseGet(() -> world.any(cluster.servers()));
      world.note("the disk of " + server.name() + " stalls");
      server.store.isHanging = true;
      later(() -> server.store.isHanging = false);
    }
  }

  /** Gives each disk another speed of reading. */
  void slowReads() {
    for (SimulatedServer server : cluster.servers()) {
      server.store.loadTime = world.any(List.of(MILLISECOND, 5 * MILLISECOND, 40 * MILLISECOND));
    }
  }

  /** Lets the reads of some or all servers fail for a while. */
  void failReads() {
    boolean isEverywhere = random.nextBoolean();
    for (SimulatedServer server : cluster.servers()) {
      if (isEverywhere || random.nextBoolean()) {
        world.note("reads fail at " + server.name());
        server.store.isUnreadable = true;
        later(() -> server.store.isUnreadable = false);
      }
    }
  }

  /** Ends a fault after a time, which it returns. */
  private long later(Runnable end) {
    long time = random.nextLong(world.any(List.of(SECOND / 10, 4 * SECOND, 8 * SECOND)));
    calm = Math.max(calm, world.now() + time);
    world.after(time, end);
    return time;
  }

  /** Crashes a server, and starts it on a store after a time, unless it has started since. */
  void crash(SimulatedServer server, SimulatedStore store, boolean losesPower) {
    if (server.isUp()) {
      server.crash(losesPower);
      later(
          () -> {
            if (cluster.server(server.name()) == server) {
              cluster.start(server.name(), store);
            }
          });
    }
  }

  /** Crashes before one of the next changes of the disk, so also within a checkpoint or sealing. */
  private void crashDuringWrite(SimulatedServer server) {
    if (server.isUp()) {
      server.store.disk.beforeChange =
          () -> {
            if (random.nextInt(20) == 0) {
              world.note(server.name() + " crashes");
              world.coverage.add(Event.CRASH_DURING_WRITE);
              crash(server, server.store, random.nextBoolean());
            }
          };
      later(() -> server.store.disk.beforeChange = () -> {});
    }
  }

  private void cut(List<String> directions) {
    world.cuts.addAll(directions);
    later(() -> directions.forEach(world.cuts::remove));
  }

  private void move(SimulatedGroup group) {
    if (group.isSettled()) {
      List<String> names = new ArrayList<>(SimulatedCluster.NAMES);
      Collections.shuffle(names, random);
      List<String> wanted =
          names.subList(0, group == cluster.main() ? world.any(List.of(1, 2, 3, 3, 3, 5)) : 3);
      world.note("to " + wanted);
      group.want(wanted);
    }
  }

  void awaitEnd() {
    while (world.now() < calm) {
      world.pass(calm - world.now());
    }
  }
}
