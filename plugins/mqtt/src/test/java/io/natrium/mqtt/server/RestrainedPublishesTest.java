package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Frame;
import io.natrium.testkit.MqttPeer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestrainedPublishesTest {

  private static final AtomicBoolean FULL = new AtomicBoolean();
  private static MqttServer server;

  private static final class Restraint implements ServerPlugin, PublishLimiter {

    @Override
    public void start(PluginContext context) {
      context.interceptors().limit(this);
      context
          .interceptors()
          .register(
              new InterceptorSpec("$G", "*.dropped", 0, Duration.ofSeconds(30), false, false),
              message -> CompletableFuture.completedStage(new Interception.Drop()));
    }

    @Override
    public boolean limits(Client client) {
      return true;
    }

    @Override
    public Verdict admit(Client client, Message message) {
      return switch (message.subject()) {
        case "a.slow" -> Verdict.after(Duration.ofMillis(20));
        case "a.fault" -> throw new IllegalStateException("a fault of the limiter");
        case "full" -> FULL.get() ? Verdict.refuse("full") : Verdict.PASS;
        default -> Verdict.PASS;
      };
    }
  }

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "", "", Map.of("restraint", new Restraint()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void keepsTheOrderBehindADelayAndAcknowledgesADroppedMessage() throws IOException {
    try (MqttPeer device = server.connect(5).open("a");
        RawClient watcher = server.nats().connect()) {
      watcher.subscribe("a.*", "1");
      watcher.flush();
      device.publish("a/slow", "", 0, false);
      device.publish("a/fault", "", 0, false);
      MqttPeer.Packet answer = device.publish("a/dropped", "x", 1, true);
      assertTrue(answer.body().length == 2 || answer.at(2) == 0, answer.hex());
      assertEquals(
          List.of("a.slow", "a.fault"), watcher.flush().stream().map(Frame::subject).toList());
      device.subscribe("a/dropped", 0);
      assertTrue(device.hasNothing());
    }
  }

  @Test
  void tellsANatsClientNothingOfADroppedRequest() throws IOException {
    try (RawClient client = server.nats().open()) {
      client.handshake("{\"verbose\":false,\"headers\":true,\"no_responders\":true}");
      client.send("SUB b.* 1\r\nPUB b.dropped b.inbox 0\r\n\r\n");
      assertEquals(List.of(), client.flush());
    }
  }

  @Test
  void neverAcknowledgesARefusedMessageAsGood() throws IOException {
    FULL.set(true);
    try (MqttPeer recent = server.connect(5).open("c");
        MqttPeer old = server.connect(4).open("d")) {
      assertEquals(0x97, recent.publish("full", "", 1, false).at(2));
      old.send(0x32, new MqttPeer.Body().text("full").number(1, 2).done());
      assertNull(old.until(MqttPeer.PUBACK));
    }
  }

  @Test
  void keepsAMessageWhoseReleaseIsRefused() throws IOException {
    FULL.set(true);
    try (MqttPeer device = server.connect(4).keep(60).open("e")) {
      device.send(0x34, new MqttPeer.Body().text("full").number(1, 2).done());
      device.until(MqttPeer.PUBREC);
      device.send(0x62, (byte) 0, (byte) 1);
      assertNull(device.until(0x70));
    }
    FULL.set(false);
    try (MqttPeer device = server.connect(4).keep(60).open("e");
        RawClient watcher = server.nats().connect()) {
      watcher.subscribe("full", "1");
      watcher.flush();
      device.send(0x62, (byte) 0, (byte) 1);
      device.until(0x70);
      assertEquals("full", watcher.message().subject());
    }
  }
}
