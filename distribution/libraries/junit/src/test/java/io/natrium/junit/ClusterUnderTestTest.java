package io.natrium.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@NatsServerTest(cluster = 3)
class ClusterUnderTestTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static Connection connect(ServerUnderTest server) throws Exception {
    return Nats.connect(
        new Options.Builder()
            .server(server.url())
            .connectionTimeout(PATIENCE)
            .noReconnect()
            .build());
  }

  /** Publishes until the message is there, since interest takes a moment to cross. */
  private static byte[] pass(Connection from, Subscription to, String text) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    io.nats.client.Message received = null;
    while (received == null && System.nanoTime() < end) {
      from.publish(to.getSubject(), text.getBytes(UTF_8));
      received = to.nextMessage(Duration.ofMillis(100));
    }
    return received == null ? new byte[0] : received.getData();
  }

  @Test
  void shouldHealAfterAServerWasCutOffOrFrozenOrRestarted(ClusterUnderTest cluster)
      throws Exception {
    try (Connection one = connect(cluster.server(0));
        Connection three = connect(cluster.server(2))) {
      Subscription orders = three.subscribe("orders");
      assertArrayEquals("a".getBytes(UTF_8), pass(one, orders, "a"));
      cluster.isolate(2);
      try (InternalClient inside = cluster.server(0).server().client()) {
        while (inside.hasInterest("orders")) {
          Thread.yield();
        }
      }
      cluster.heal();
      assertTrue(pass(one, orders, "b").length > 0);
      cluster.freeze(2);
      cluster.heal();
      assertTrue(pass(one, orders, "c").length > 0);
    }
    cluster.server(1).stop();
    assertFalse(cluster.server(1).isRunning());
    cluster.server(1).start();
    cluster.awaitConnected();
  }

  @Test
  void waitsForTheMajorityWhileAServerIsCutOff() {
    try (ClusterUnderTest three = ClusterUnderTest.of(3, "jetstream: true").start()) {
      three.isolate(2);
      three.awaitConnected();
      three.awaitHealthy();
      Message create =
          Message.of("$JS.API.STREAM.CREATE.S", null, null, "{\"name\":\"S\"}".getBytes(UTF_8));
      Message answer =
          three
              .server(0)
              .server()
              .client()
              .request(create, Duration.ofSeconds(30))
              .toCompletableFuture()
              .join();
      assertTrue(
          new String(answer.payload(), UTF_8).contains("did_create"),
          () -> new String(answer.payload(), UTF_8));
    }
  }
}
