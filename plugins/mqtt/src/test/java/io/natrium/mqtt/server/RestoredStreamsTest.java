package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sessions whose streams are restored to different moments. */
@NullMarked
@Timeout(120)
@Tag("slow")
class RestoredStreamsTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private record Backup(String stream, JsonObject head, List<byte[]> chunks) {}

  @TempDir private Path store;
  private MqttServer server;

  @BeforeEach
  void start() {
    server = MqttServer.start(store, "", "");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Backup backup(String stream) {
    List<byte[]> chunks = new ArrayList<>();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    try (InternalClient client = server.nats().server().client("$G")) {
      client.subscribe(
          "backup",
          null,
          chunk -> {
            if (chunk.payloadLength() == 0) {
              ended.complete(null);
            } else {
              chunks.add(chunk.payload());
              if (chunk.replyLength() > 0) {
                client.publish(chunk.reply(), new byte[0]);
              }
            }
          });
      JsonObject head =
          server.ask("$JS.API.STREAM.SNAPSHOT." + stream, "{'deliver_subject':'backup'}");
      ended.join();
      return new Backup(stream, head, chunks);
    }
  }

  private void restore(Backup backup) {
    assertTrue(server.ask("$JS.API.STREAM.DELETE." + backup.stream(), "").flag("success"));
    Map<String, Object> request =
        Map.of(
            "config", backup.head().object("config").members(),
            "state", backup.head().object("state").members());
    String subject =
        server
            .ask(
                "$JS.API.STREAM.RESTORE." + backup.stream(),
                new String(new JsonOut().tree(request).bytes(), UTF_8))
            .text("deliver_subject");
    try (InternalClient client = server.nats().server().client("$G")) {
      backup
          .chunks()
          .forEach(chunk -> client.request(subject, chunk, PATIENCE).toCompletableFuture().join());
    }
    assertFalse(server.ask(subject, "").has("error"));
  }

  private MqttPeer open(String id) throws IOException {
    return server.connect(4).keep(1).open(id);
  }

  private String recordOf(String id) {
    String subject = "$MQTT.sess." + AccountHash.of(id);
    JsonObject found =
        server.ask("$JS.API.STREAM.MSG.GET.$MQTT_sess", "{'last_by_subj':'" + subject + "'}");
    return new String(Base64.getDecoder().decode(found.object("message").text("data")), UTF_8);
  }

  private void leave(MqttPeer device, String id) throws IOException {
    device.leave();
    Await.until("the end is stored", () -> !JsonObject.read(recordOf(id)).has("server"));
  }

  private void publish(String topic, String prefix, int count) throws IOException {
    try (MqttPeer sender = server.connect(4).openWhenServed("")) {
      for (int i = 0; i < count; i++) {
        sender.publish(topic, prefix + i, 2, false);
      }
    }
  }

  private static void assertReceives(MqttPeer device, String prefix, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      assertEquals(prefix + i, device.receive().payload());
    }
  }

  /** The record has progress and a subscription that the stream of messages has not seen. */
  @ParameterizedTest
  @CsvSource({"false,false,false", "true,false,false", "true,true,false", "false,true,true"})
  void shouldSkipNothingWhenTheSessionsAreAhead(
      boolean restoresSessions, boolean restarts, boolean lacksDate) throws Exception {
    MqttPeer pump = open("pump");
    pump.subscribe("set", 2);
    Backup messages = backup("$MQTT_msgs");
    publish("set", "old", 5);
    assertReceives(pump, "old", 5);
    pump.subscribe("mode", 1);
    Backup sessions = backup("$MQTT_sess");
    leave(pump, "pump");
    MqttPeer valve = open("valve");
    valve.subscribe("mode", 1);
    leave(valve, "valve");
    if (lacksDate) { // as 0.7.0 writes it
      server.ask(
          "$MQTT.sess." + AccountHash.of("pump"),
          recordOf("pump").replaceFirst("\"as_of\":\\d+,", ""));
    }
    restore(messages);
    if (restoresSessions) {
      restore(sessions);
    }
    if (restarts) {
      stop();
      start();
    }
    publish("mode", "mode", 3);
    publish("set", "new", 8);
    try (MqttPeer back = open("pump")) {
      assertReceives(back, "mode", 3);
      assertReceives(back, "new", 8);
      assertTrue(back.hasNothing());
    }
    try (MqttPeer back = open("valve")) {
      assertEquals(!restoresSessions, back.hasSession());
      assertReceives(back, "mode", restoresSessions ? 0 : 3);
    }
  }

  @Test
  void shouldServeASubscriptionThatOnlyTheRestoredSessionHas() throws Exception {
    MqttPeer pump = open("pump");
    pump.subscribe("set", 1);
    leave(pump, "pump");
    Backup sessions = backup("$MQTT_sess");
    server.connect(4).open("pump").leave();
    restore(sessions);
    publish("set", "new", 2);
    try (MqttPeer back = open("pump")) {
      assertReceives(back, "new", 2);
    }
  }

  private String consumers() {
    return server.ask("$JS.API.CONSUMER.LIST.$MQTT_msgs", "").objects("consumers").stream()
        .flatMap(info -> info.object("config").texts("filter_subjects").stream())
        .sorted()
        .toList()
        .toString()
        .replace("$MQTT.msgs.", "");
  }

  @Test
  void shouldFollowEachRestoreBeforeAnybodyLogsIn() throws Exception {
    MqttPeer pump = open("pump");
    pump.subscribe("set", 1);
    leave(pump, "pump");
    publish("set", "old", 2);
    Backup messages = backup("$MQTT_msgs");
    Backup sessions = backup("$MQTT_sess");
    pump = open("pump");
    pump.unsubscribe("set");
    pump.subscribe("mode", 1);
    leave(pump, "pump");
    MqttPeer valve = open("valve");
    valve.subscribe("flow", 1);
    leave(valve, "valve");
    restore(messages);
    Await.until("both have their filters", () -> consumers().equals("[flow, mode, set]"));
    restore(sessions);
    Await.until("the valve's consumer is gone", () -> consumers().equals("[mode, set]"));
    try (MqttPeer back = open("pump")) {
      assertReceives(back, "old", 2);
    }
  }

  @Test
  void shouldNotTakeNewQos2PublishesForThoseOfTheBackup() throws Exception {
    MqttPeer reader = open("reader");
    reader.subscribe("a", 2);
    MqttPeer meter = open("meter");
    meter.send(0x34, new MqttPeer.Body().text("a").number(1, 2).raw("old0".getBytes(UTF_8)).done());
    meter.until(MqttPeer.PUBREC);
    Backup incoming = backup("$MQTT_qos2in");
    meter.send(0x62, new MqttPeer.Body().number(1, 2).done());
    meter.until(0x70);
    for (int i = 1; i < 4; i++) {
      meter.publish("a", "old" + i, 2, false);
    }
    assertReceives(reader, "old", 4);
    leave(reader, "reader");
    leave(meter, "meter");
    restore(incoming);
    try (MqttPeer back = open("meter")) {
      for (int i = 0; i < 4; i++) {
        back.publish("a", "new" + i, 2, false);
      }
    }
    try (MqttPeer back = open("reader")) {
      assertReceives(back, "new", 4);
      assertTrue(back.hasNothing());
    }
  }
}
