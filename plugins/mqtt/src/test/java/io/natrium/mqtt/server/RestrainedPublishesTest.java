package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RestrainedPublishesTest {

  private static final AtomicBoolean FULL = new AtomicBoolean();
  private static MqttServer server;

  private static final class Restraint implements ServerPlugin, PublishLimiter {
    private final Set<Client> putOff = ConcurrentHashMap.newKeySet();

    @Override
    public void start(PluginContext context) {
      context.interceptors().limit(this);
      for (boolean inline : List.of(true, false)) {
        context
            .interceptors()
            .register(
                new InterceptorSpec("$G", inline + ".*", 0, Duration.ofSeconds(30), false, inline),
                message ->
                    CompletableFuture.completedStage(
                        message.subject().endsWith("quiet")
                            ? new Interception.Reject("secret")
                            : new Interception.Refuse(new String(message.payload(), UTF_8))));
      }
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
        case "late.good", "late.full" -> {
          if (putOff.add(client)) {
            yield Verdict.askAgainAfter(Duration.ofMillis(20));
          }
          putOff.remove(client);
          yield message.subject().equals("late.full") ? Verdict.refuse("full") : Verdict.PASS;
        }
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

  @Test
  void neverAcknowledgesAMessageThatIsRefusedAfterAWait() throws IOException {
    try (MqttPeer recent = server.connect(5).open("f");
        MqttPeer old = server.connect(4).open("g");
        MqttPeer kept = server.connect(4).keep(60).open("h")) {
      assertEquals(0x97, recent.publish("late/full", "", 1, false).at(2));
      old.send(0x32, new MqttPeer.Body().text("late/full").number(1, 2).done());
      assertNull(old.until(MqttPeer.PUBACK));
      kept.send(0x34, new MqttPeer.Body().text("late/full").number(1, 2).done());
      kept.until(MqttPeer.PUBREC);
      kept.send(0x62, (byte) 0, (byte) 1);
      assertNull(kept.until(0x70));
    }
  }

  @Test
  void deliversInOrderWhatWaitsWhenADeviceDisconnects() throws IOException {
    try (MqttPeer device = server.connect(4).open("i");
        RawClient watcher = server.nats().connect()) {
      watcher.subscribe("late.*", "1");
      watcher.flush();
      MqttPeer.Body packets = new MqttPeer.Body();
      for (String topic : List.of("late/good", "late/full", "late/next")) {
        packets.number(0x30, 1).number(2 + topic.length(), 1).text(topic);
      }
      device.write(packets.number(MqttPeer.DISCONNECT, 1).number(0, 1).done());
      assertEquals("late.good", watcher.message().subject());
      assertEquals("late.next", watcher.message().subject());
      assertTrue(device.isClosed());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"true/", "false/"})
  void tellsTheReasonToThoseWhoTakeIt(String inline) throws IOException {
    try (MqttPeer device = server.connect(5).maximumPacket(100).open("j");
        MqttPeer terse = server.connect(5).property(23, 0, 1).open("k");
        MqttPeer kept = server.connect(5).keep(60).open("l");
        MqttPeer old = server.connect(4).open("m")) {
      String topic = inline + "told";
      device.publish(topic, "unheard", 0, true);
      assertReason(0x83, "ü b", device.publish(topic, "ü\0b", 1, true));
      assertReason(0x83, "why", device.publish(topic, "why", 2, false));
      assertReason(0x87, "", device.publish(inline + "quiet", "", 1, false));
      assertReason(0x83, "", device.publish(topic, "x".repeat(100), 1, false));
      assertReason(0x83, "", terse.publish(topic, "why", 1, false));
      assertEquals(2, old.publish(topic, "why", 1, false).body().length);
      kept.send(
          0x34, new MqttPeer.Body().text(topic).number(1, 2).raw((byte) 0, (byte) 'x').done());
      kept.until(MqttPeer.PUBREC);
      kept.send(0x62, (byte) 0, (byte) 1);
      assertReason(0x92, "x", kept.until(0x70));
      device.subscribe(topic, 0);
      assertTrue(device.hasNothing());
    }
  }

  private static void assertReason(int code, String text, MqttPeer.Packet answer)
      throws IOException {
    MqttPeer.Body expected = new MqttPeer.Body().number(code, 1);
    if (!text.isEmpty()) {
      expected.number(3 + text.getBytes(UTF_8).length, 1).number(31, 1).text(text);
    }
    assertArrayEquals(expected.done(), Arrays.copyOfRange(answer.body(), 2, answer.body().length));
  }
}
