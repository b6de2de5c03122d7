package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.MqttPeer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of absent sessions when their queues are deleted. */
@Timeout(120)
@Tag("slow")
class DeletedMessagesTest {
  private static final String OLD =
      "{'durable_name':'old','ack_policy':'explicit','filter_subject':'$MQTT.msgs.a'}";

  /** The stream comes back by a login, by an operator, or by a server that dies at once. */
  @ParameterizedTest
  @ValueSource(strings = {"", "$MQTT.msgs.>", "$MQTT.rebuilding"})
  void shouldKeepLaterMessagesForAbsentSessions(String subject, @TempDir Path store)
      throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      MqttPeer device = server.connect(5).keep(1000).open("device");
      device.subscribe("before", 2);
      for (int i = 0; i < 3; i++) {
        device.publish("before", "x", 2, false);
        device.receive();
      }
      device.subscribe("a", 2);
      device.leave();
      MqttPeer member = server.connect(4).keep(1).open("member");
      member.subscribe("$share/g/a", 1);
      member.leave();
      server.ask("$MQTT.sess.damaged", "{");
      server.ask(
          "$MQTT.sess." + AccountHash.of("old"),
          "{'origin':'x','id':'old','subs':{'a':1},'cons':{'a':" + OLD + "}}");
      assertTrue(server.ask("$JS.API.STREAM.DELETE.$MQTT_msgs", "").flag("success"));
      if (!subject.isEmpty()) {
        assertFalse(
            server
                .ask(
                    "$JS.API.STREAM.CREATE.$MQTT_msgs",
                    "{'name':'$MQTT_msgs','retention':'interest','subjects':['" + subject + "']}")
                .has("error"));
      }
    }
    try (LogLines log = new LogLines(store);
        MqttServer server = MqttServer.start(store, "max_queued_messages: 9", "");
        MqttPeer sender = server.connect(4).open("sender")) {
      sender.publish("a", "later", 2, false);
      log.await("Rebuilt the consumers of 2 MQTT sessions and 1 shared");
      for (String id : List.of("device", "member", "old")) {
        try (MqttPeer back = server.connect(5).keep(1000).open(id)) {
          assertTrue(back.hasSession());
          assertEquals("a later " + (id.equals("device") ? 2 : 1), back.receive().text());
        }
      }
      assertFalse(
          server.ask("$JS.API.CONSUMER.LIST.$MQTT_msgs", "").toString().contains("mqtt_rebuilt"));
    }
  }

  @Test
  void shouldLogTheJobsThatEndWithTheLastMember(@TempDir Path store) throws Exception {
    try (LogLines log = new LogLines(store);
        MqttServer server = MqttServer.start(store, "", "");
        MqttPeer sender = server.connect(4).open("sender")) {
      MqttPeer member = server.connect(5).receiveMaximum(1).open("member");
      member.subscribe("$share/g/jobs", 1);
      for (int i = 0; i < 5; i++) {
        sender.publish("jobs", "x", 1, false);
      }
      member.look();
      member.leave();
      log.await(
          "Dropped 5 MQTT messages in account \"$G\" with the last member of the shared subscription \"g\" on \"jobs\"");
    }
  }
}
