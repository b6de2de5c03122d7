package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a new subscription gets of the retained messages, and in which order. */
@Timeout(60)
@Tag("slow")
class RetainedReplayTest {

  private static final int TOPICS = 2100;

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void shouldSendAllRetainedMessagesBeforeLaterOnes() throws IOException {
    try (MqttPeer device = server.connect(4).open("")) {
      for (int i = 0; i < TOPICS; i++) {
        device.send(
            0x33, new MqttPeer.Body().text("home/" + i).number(i + 1, 2).raw((byte) 'o').done());
      }
      for (int i = 0; i < TOPICS; i++) {
        device.until(MqttPeer.PUBACK);
      }
    }
    assertLaterOneComesLast(server.connect(4), 0, 0);
    assertLaterOneComesLast(server.connect(5).receiveMaximum(50), 1, 0);
    assertLaterOneComesLast(server.connect(4).keep(1), 1, 1);
  }

  private static void assertLaterOneComesLast(
      MqttPeer.Connect connect, int subscribed, int published) throws IOException {
    try (MqttPeer panel = connect.open("panel")) {
      panel.subscribe("home/#", subscribed);
      panel.publish("home/999", "new", published, false);
      for (int i = 0; i < TOPICS; i++) {
        assertTrue(panel.receive().retain(), "message " + i);
      }
      assertEquals("home/999 new " + published, panel.receive().text());
      panel.leave();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"purge", "filter", "delete"})
  void shouldForgetWhatIsRemovedFromTheStream(String how) throws IOException {
    try (MqttPeer device = server.connect(4).open("")) {
      device.publish(how + "/cleared", "", 1, true);
      device.publish(how + "/a", "1", 1, true);
      device.publish(how + "/b", "2", 1, true);
      long last = server.state("$MQTT_rmsgs").number("last_seq");
      device.subscribe(how + "/#", 0);
      assertEquals(2, device.receive(2).size());
      switch (how) {
        case "purge" -> server.ask("$JS.API.STREAM.PURGE.$MQTT_rmsgs", "");
        case "filter" ->
            server.ask("$JS.API.STREAM.PURGE.$MQTT_rmsgs", "{'filter':'$MQTT.rmsgs.filter.b'}");
        default -> server.ask("$JS.API.STREAM.MSG.DELETE.$MQTT_rmsgs", "{'seq':" + last + '}');
      }
      List<String> left = how.equals("purge") ? List.of() : List.of(how + "/a 1 0 retained");
      Await.until(
          "a subscriber gets what is left",
          () -> left.equals(assertDoesNotThrow(() -> retainedOf(how))));
    }
  }

  @Test
  void shouldFindMatchesBehindWildcardsAndSeeAPurgeAtOnce() throws IOException {
    try (MqttPeer device = server.connect(4).open("")) {
      for (int i = 0; i < 60; i++) {
        device.publish("site/" + i % 20 + '/' + i, "on", 1, true);
      }
      device.publish("site/7", "x".repeat(100_000), 1, true);
      assertEquals(List.of("site/2/42"), topicsOf("site/+/42"));
      assertEquals(List.of("site/7"), topicsOf("site/+"));
      assertEquals(List.of("site/7", "site/7/27", "site/7/47", "site/7/7"), topicsOf("+/7/#"));
      assertEquals(List.of("site/1/1", "site/1/21", "site/1/41"), topicsOf("site/1/#"));

      device.publish("site/9/42", "on", 1, true);
      assertEquals(List.of("site/2/42", "site/9/42"), topicsOf("site/+/42"));
      server.ask("$JS.API.STREAM.PURGE.$MQTT_rmsgs", "{'filter':'$MQTT.rmsgs.site.2.42'}");
      assertEquals(List.of("site/9/42"), topicsOf("site/+/42"));
    }
  }

  private static List<String> topicsOf(String filter) throws IOException {
    try (MqttPeer panel = server.connect(4).open("")) {
      panel.subscribe(filter, "end");
      panel.publish("end", "", 0, false);
      List<String> topics = new ArrayList<>();
      for (MqttPeer.Received next = panel.receive(); next.retain(); next = panel.receive()) {
        topics.add(next.topic());
      }
      return topics.stream().filter(topic -> topic.startsWith("site/")).toList();
    }
  }

  private static List<String> retainedOf(String root) throws IOException {
    try (MqttPeer panel = server.connect(4).open("")) {
      panel.subscribe(root + "/#", 0);
      panel.publish(root + "/end", "", 0, false);
      List<String> texts = new ArrayList<>();
      for (MqttPeer.Received next = panel.receive(); next.retain(); next = panel.receive()) {
        texts.add(next.text());
      }
      return texts;
    }
  }
}
