package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Streams of MQTT that an operator has declared. */
@NullMarked
@Timeout(120)
@Tag("slow")
class DeclaredStreamsTest {

  private static final List<String> ALL = List.of("msgs", "rmsgs", "sess", "qos2in");
  private static final String MEMORY = "'storage':'memory','max_bytes':1000000,'pedantic':true";

  @TempDir private Path store;

  private static JsonObject apply(MqttServer server, String verb, String name, String settings) {
    return server.ask(
        "$JS.API.STREAM." + verb + ".$MQTT_" + name,
        "{'name':'$MQTT_%s','subjects':['$MQTT.%s.>'],%s}"
            .formatted(name, name.replace("2", "2."), settings));
  }

  private static JsonObject config(MqttServer server, String name) {
    return server.ask("$JS.API.STREAM.INFO.$MQTT_" + name, "").object("config");
  }

  @Test
  void shouldWorkAndStayTheSameWhenTheDefinitionsAreAppliedAgain() throws Exception {
    try (MqttServer server = MqttServer.start(store, "max_queued_messages: 9", "")) {
      ALL.forEach(name -> assertFalse(apply(server, "CREATE", name, MEMORY).has("error")));
      MqttPeer fan = server.connect(4).keep(1).open("fan");
      fan.subscribe("speed", 2);
      fan.publish("speed", "1", 2, true);
      assertEquals("speed 1 2", fan.receive().text());
      fan.leave();
      Await.until("the message is gone", () -> server.state("$MQTT_msgs").number("messages") == 0);
      for (String name : ALL) {
        JsonObject before = config(server, name);
        assertEquals(
            before.members(), apply(server, "UPDATE", name, MEMORY).object("config").members());
        assertFalse(apply(server, "CREATE", name, MEMORY).has("error"));
      }
      assertEquals(
          "9", config(server, "msgs").object("metadata").text("natrium.max_queued_messages"));
      server.connect(4).open("fan").leave();
      try (MqttPeer anew = server.connect(4).keep(1).open("fan")) {
        assertFalse(anew.hasSession());
      }
    }
  }

  @Test
  void shouldRefuseWhatCannotWorkByItsName() {
    List<String> wrong =
        List.of(
            "msgs retention 'workqueue'",
            "msgs max_msgs_per_subject 1",
            "msgs no_ack true",
            "msgs subject_transform {'src':'>','dest':'a.>'}",
            "rmsgs retention 'interest'",
            "rmsgs max_msgs_per_subject 5",
            "sess max_age 600000000000",
            "sess deny_delete true",
            "sess subject_delete_marker_ttl 1000000000",
            "qos2in deny_purge true");
    try (MqttServer server = MqttServer.start(store, "", "")) {
      for (String verb : List.of("CREATE", "UPDATE")) {
        for (String each : wrong) {
          String[] words = each.split(" ", 3);
          JsonObject answer = apply(server, verb, words[0], "'" + words[1] + "':" + words[2]);
          assertTrue(answer.object("error").text("description").endsWith(" " + words[1]), each);
        }
        ALL.forEach(name -> assertFalse(apply(server, verb, name, "'max_msgs':99").has("error")));
      }
      JsonObject moved =
          server.ask(
              "$JS.API.STREAM.UPDATE.$MQTT_sess",
              "{'name':'$MQTT_sess','subjects':['$MQTT.sess.other.>']}");
      assertTrue(moved.object("error").text("description").endsWith(" subjects"));
    }
  }

  @Test
  void shouldSkipNothingAfterARestartHasEmptiedTheMessagesInMemory() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      apply(server, "CREATE", "msgs", MEMORY);
      MqttPeer fan = server.connect(4).keep(1).open("fan");
      fan.subscribe("speed", 2);
      for (int i = 0; i < 2; i++) {
        fan.publish("speed", "old", 2, false);
        fan.receive();
      }
      fan.leave();
    }
    try (MqttServer server = MqttServer.start(store, "", "")) {
      apply(server, "CREATE", "msgs", MEMORY);
      try (MqttPeer sender = server.connect(4).open("")) {
        for (int i = 0; i < 3; i++) {
          sender.publish("speed", "new" + i, 1, false);
        }
      }
      try (MqttPeer fan = server.connect(4).keep(1).open("fan")) {
        assertEquals(List.of("speed new0 1", "speed new1 1", "speed new2 1"), fan.receive(3));
      }
    }
  }
}
