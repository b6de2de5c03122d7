package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.host.Coverage.Event;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * {@link SimulatedClients} on the stream {@code S}, which is a log, a bucket or a work queue.
 * Owner: the thread of the test.
 */
@NullMarked
final class OrderWorkload implements Workload {

  enum Kind {
    LOG,
    BUCKET,
    WORK_QUEUE;

    StreamConfig config() {
      return SimulatedCluster.stream()
          .maxMsgsPerSubject(this == BUCKET ? 2 : -1)
          .retention(this == WORK_QUEUE ? Retention.WORKQUEUE : Retention.LIMITS)
          .build();
    }
  }

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final Kind kind;
  private final SimulatedClients clients;

  /** Founds the stream and creates its consumer. */
  OrderWorkload(SimulatedWorld world, SimulatedCluster cluster, Kind kind) {
    this.world = world;
    this.cluster = cluster;
    this.kind = kind;
    clients = new SimulatedClients(world);
    world.note(kind.name());
    cluster.found(world.any(List.of(1, 2, 3, 3, 3, 3, 4, 5)));
    SimulatedServer first = cluster.leader().orElseThrow();
    world.await(
        first.ask(
            first.consumers.create(
                "S", SimulatedClients.worker(), AccountConsumers.Action.ANY, 0)));
  }

  /** The ID of a message that was acknowledged; empty if there is none. */
  String anyId() {
    return clients.stored().isEmpty() ? "" : world.any(List.copyOf(clients.stored().values()));
  }

  @Override
  public void step() {
    switch (world.random.nextInt(kind == Kind.WORK_QUEUE ? 7 : 9)) {
      case 0 -> clients.repeat();
      case 1 -> clients.publishExpecting();
      case 2 -> clients.pull();
      case 7, 8 -> clients.get();
      default -> clients.publish();
    }
  }

  @Override
  public void checkAtEnd() {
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
          return cluster.main().isHealthy()
              && isConsumed(cluster.leader().orElseThrow().messages());
        });
    StreamCopies copies = new StreamCopies(world, SimulatedServer.STREAM, cluster.members());
    Map<Long, String> messages = copies.assertEqual();
    messages.forEach(clients::see);
    switch (kind) {
      case LOG -> assertEquals(clients.stored(), messages);
      case WORK_QUEUE -> assertEquals(clients.stored().keySet(), clients.delivered());
      case BUCKET -> assertTrue(messages.containsKey(Collections.max(clients.stored().keySet())));
    }
    cluster.members().forEach(clients::assertIdsKnownTo);
    copies.assertNothingLeaks();
    clients.stored().forEach((sequence, id) -> world.coverage.add(Event.ID_STORED));
  }

  private boolean isConsumed(Map<Long, String> messages) {
    return kind == Kind.WORK_QUEUE
        ? messages.isEmpty()
        : clients.delivered().containsAll(messages.keySet());
  }
}
