package io.natrium.kernel.server.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.ReservedPorts;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Refusal;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener.Events;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ReconnectTest {

  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String VIOLATION = "Authorization Violation";

  private final List<Events> events = new CopyOnWriteArrayList<>();

  private Options.Builder options(EmbeddedServer server) {
    return server
        .clientOptions()
        .maxReconnects(-1)
        .reconnectWait(Duration.ofMillis(20))
        .reconnectJitter(Duration.ofMillis(5))
        .connectionListener((connection, event) -> events.add(event));
  }

  @Test
  void shouldTakeItsClientsBackAfterARestartAtTheSamePort() throws Exception {
    int port = ReservedPorts.next();
    EmbeddedServer first = EmbeddedServer.startAt(port);
    try (Connection client = Nats.connect(options(first).build())) {
      Subscription subscription = client.subscribe("kept");
      client.publish("kept", "before".getBytes(UTF_8));
      assertEquals("before", text(subscription.nextMessage(LIMIT)));
      first.close();
      Await.until("it notices", () -> events.contains(Events.DISCONNECTED));
      client.publish("kept", "meanwhile".getBytes(UTF_8));
      try (EmbeddedServer second = EmbeddedServer.startAt(port)) {
        Await.until("it is back", () -> events.contains(Events.RESUBSCRIBED));
        assertEquals("meanwhile", text(subscription.nextMessage(LIMIT)));
        client.publish("kept", "after".getBytes(UTF_8));
        assertEquals("after", text(subscription.nextMessage(LIMIT)));
        assertEquals(1, second.statistics().connections());
      }
    }
  }

  private static String text(Message message) {
    assertNotNull(message, "a message came in time");
    return new String(message.getData(), UTF_8);
  }

  @Test
  void shouldTellItsClientsThatItGoesIntoLameDuckMode() throws Exception {
    try (EmbeddedServer server = EmbeddedServer.start("");
        Connection client = Nats.connect(options(server).build())) {
      client.flush(LIMIT);
      server.server().lameDuck();
      Await.until("the client knows", () -> events.contains(Events.LAME_DUCK));
      assertEquals(Connection.Status.CONNECTED, client.getStatus());
    }
  }

  @Test
  void shouldLetInWhoShowsTheRightPassword() throws Exception {
    try (EmbeddedServer server =
        EmbeddedServer.start("authorization { user: alice, password: secret, timeout: 30 }\n")) {
      Options right = server.clientOptions().userInfo("alice", "secret").noReconnect().build();
      try (Connection client = Nats.connect(right)) {
        client.flush(LIMIT);
      }
      assertEquals(VIOLATION, Refusal.of(server.clientOptions().userInfo("alice", "guess")));
      assertEquals(VIOLATION, Refusal.of(server.clientOptions()));
    }
  }

  @Test
  void shouldLetInWhoShowsTheToken() throws Exception {
    try (EmbeddedServer server =
        EmbeddedServer.start("authorization { token: s3cr3t, timeout: 30 }\n")) {
      Options right = server.clientOptions().token("s3cr3t".toCharArray()).noReconnect().build();
      try (Connection client = Nats.connect(right)) {
        client.flush(LIMIT);
        assertTrue(client.getServerInfo().isAuthRequired());
      }
      assertEquals(VIOLATION, Refusal.of(server.clientOptions().token("x".toCharArray())));
    }
  }
}
