package io.natrium.verify.routing;

import io.natrium.verify.routing.Topology.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * In any topology and after any change, each subscriber and each queue group gets each message
 * once, each request is answered, and no other account sees anything. A seed fixes the topology and
 * the changes, but not the timing or the servers at which gateways end.
 */
@Timeout(180)
@Tag("slow")
class RoutingTest {

  private static final long FIRST = Long.getLong("natrium.test.seed", 1);
  private static final int SEEDS = Integer.getInteger("natrium.test.seeds", 3);
  private static final int LONG_SEEDS = 200;

  private enum Change {
    RESTART,
    NEW_IMPORTS,
    NEW_ACCOUNT,
    MOVE_CLIENT
  }

  static LongStream seeds() {
    return LongStream.range(FIRST, FIRST + SEEDS);
  }

  static LongStream furtherSeeds() {
    return LongStream.range(FIRST + SEEDS, FIRST + LONG_SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldDeliverEachMessageOnce(long seed, @TempDir Path directory) throws Exception {
    Topology topology = new Topology(seed);
    List<Change> left = new ArrayList<>(List.of(Change.values()));
    List<Change> made = new ArrayList<>();
    try (Network network = new Network(topology, directory);
        Clients clients = new Clients(topology, network)) {
      for (Server server : topology.servers) {
        network.start(server);
      }
      network.awaitLinks();
      clients.check();
      while (!left.isEmpty()) {
        Change change = topology.pick(left);
        left.remove(change);
        made.add(change);
        apply(change, topology, network, clients);
        clients.check();
      }
    } catch (AssertionError | IOException failure) {
      throw new AssertionError(
          "seed %d after %s: %s in %s".formatted(seed, made, failure.getMessage(), topology),
          failure);
    }
  }

  @Tag("long")
  @ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
  @MethodSource("furtherSeeds")
  void shouldDoSoInManyTopologies(long seed, @TempDir Path directory) throws Exception {
    shouldDeliverEachMessageOnce(seed, directory);
  }

  private static void apply(Change change, Topology topology, Network network, Clients clients)
      throws Exception {
    switch (change) {
      case RESTART -> {
        Server server = topology.pick(topology.servers);
        clients.disconnect(client -> client.server().equals(server));
        network.stop(server);
        network.start(server);
        network.awaitLinks();
      }
      case NEW_IMPORTS -> {
        int importer = topology.pick(List.of(0, 1, 2));
        topology.drawImports(importer);
        network.update(importer);
      }
      case NEW_ACCOUNT -> network.update(topology.addAccount());
      case MOVE_CLIENT -> {
        topology.moveClient();
        clients.disconnect(client -> !topology.clients.contains(client));
        network.reload(); // configured accounts follow their clients
      }
    }
  }
}
