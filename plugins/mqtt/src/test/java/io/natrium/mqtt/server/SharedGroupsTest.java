package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which member of a shared subscription gets a message, and when the group ends. */
@Timeout(120)
@Tag("slow")
class SharedGroupsTest {

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "max_ack_pending: 4", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void shouldWorkOnWhileStuckMembersHoldMoreThanTheGroupsWindow() throws IOException {
    try (MqttPeer old = member(server.connect(4), "", "stuck");
        MqttPeer narrow = member(server.connect(5).receiveMaximum(1), "", "stuck")) {
      publish("stuck", 20);
      narrow.look();
      for (int i = 0; i < 4; i++) {
        old.look();
      }
      try (MqttPeer healthy = member(server.connect(5).receiveMaximum(1), "", "stuck")) {
        for (int i = 5; i < 20; i++) {
          assertEquals("stuck " + i + " 1", healthy.receive().text());
        }
        assertTrue(old.hasNothing() && narrow.hasNothing());
      }
    }
  }

  @Tag("long")
  @Test
  void shouldResumeAMemberWhoseServerHasWithdrawn() throws IOException {
    try (MqttPeer slow = member(server.connect(5).receiveMaximum(1), "", "slow")) {
      publish("slow", 3);
      MqttPeer.Received first = slow.look();
      Await.until("the server withdraws", () -> !info(server, "slow").flag("push_bound"));
      slow.acknowledge(first);
      assertEquals("[slow 1 1, slow 2 1]", slow.receive(2).toString());
    }
  }

  @Test
  void shouldEndWithTheLastUnsubscribeButNotWhileAMemberIsAbsent() throws IOException {
    member(server.connect(4).keep(1), "absent", "last").leave();
    try (MqttPeer other = member(server.connect(5), "", "last")) {
      other.unsubscribe("$share/g/last");
    }
    publish("last", 1);
    try (MqttPeer back = server.connect(4).keep(1).open("absent")) {
      assertEquals("last 0 1", back.receive().text());
      back.unsubscribe("$share/g/last");
      awaitEnd(server, "last");
    }
  }

  @Test
  void shouldGiveNoOldMessagesAfterACleanStart() throws IOException {
    member(server.connect(4).keep(1), "restarts", "clean").leave();
    publish("clean", 3);
    try (MqttPeer again = member(server.connect(4), "restarts", "clean")) {
      again.publish("clean", "new", 1, false);
      assertEquals("clean new 1", again.receive().text());
    }
  }

  @Test
  void shouldEndWhenTheLastSessionExpiresOrIsDeleted() throws IOException {
    member(server.connect(5).keep(1), "expires", "expired").leave();
    member(server.connect(5), "", "left").leave();
    member(server.connect(4).keep(1), "deleted", "deleted").leave();
    String record = "{'filter':'$MQTT.sess." + AccountHash.of("deleted") + "'}";
    assertTrue(server.ask("$JS.API.STREAM.PURGE.$MQTT_sess", record).flag("success"));
    awaitEnd(server, "expired");
    awaitEnd(server, "left");
    awaitEnd(server, "deleted");
  }

  @Test
  void shouldRefuseAnEndThatWasDecidedBeforeAMemberJoined() throws IOException {
    member(server.connect(4).keep(1), "early", "raced").leave();
    String seen = info(server, "raced").object("config").object("metadata").text("mqtt_revision");
    member(server.connect(4).keep(1), "late", "raced").leave();
    JsonObject answer = write(server, "raced", 1, "'mqtt_replaces':'" + seen + "'");
    assertEquals(10148, answer.object("error").number("err_code"));
  }

  @Test
  void shouldKeepTheGroupsOfAbsentMembersThatAnEarlierReleaseLetsExpire(@TempDir Path store)
      throws IOException {
    long week = Duration.ofDays(7).toNanos();
    try (MqttServer first = MqttServer.start(store, "", "")) {
      member(first.connect(4).keep(1), "days", "days").leave();
      member(first.connect(4).keep(1), "weeks", "weeks").leave();
      assertFalse(write(first, "days", week, "").has("error"));
      assertTrue(
          first.ask("$JS.API.CONSUMER.DELETE.$MQTT_msgs." + name("weeks"), "").flag("success"));
    }
    try (MqttServer second = MqttServer.start(store, "", "")) {
      for (String topic : new String[] {"days", "weeks"}) {
        Await.until(
            "the group lasts",
            () -> info(second, topic).object("config").number("inactive_threshold") > 1000 * week);
      }
    }
  }

  private static MqttPeer member(MqttPeer.Connect how, String id, String topic) throws IOException {
    MqttPeer member = how.open(id);
    assertEquals(1, member.subscribe("$share/g/" + topic, 1));
    return member;
  }

  private static void publish(String topic, int count) throws IOException {
    try (MqttPeer source = server.connect(4).open("")) {
      for (int i = 0; i < count; i++) {
        source.publish(topic, "" + i, 1, false);
      }
    }
  }

  private static String name(String topic) {
    return "share_" + AccountHash.of("$share/g/" + topic);
  }

  private static JsonObject info(MqttServer at, String topic) {
    return at.ask("$JS.API.CONSUMER.INFO.$MQTT_msgs." + name(topic), "");
  }

  private static void awaitEnd(MqttServer at, String topic) {
    Await.until("the group of " + topic + " ends", () -> info(at, topic).has("error"));
  }

  private static JsonObject write(MqttServer at, String topic, long threshold, String metadata) {
    return at.ask(
        "$JS.API.CONSUMER.CREATE.$MQTT_msgs." + name(topic),
        """
        {'stream_name':'$MQTT_msgs','config':{'durable_name':'%1$s','deliver_group':'g',
        'deliver_subject':'$MQTT.sub.%1$s','deliver_policy':'new','ack_policy':'explicit',
        'filter_subjects':['$MQTT.msgs.%2$s'],'inactive_threshold':%3$d,'metadata':{%4$s}}}
        """
            .formatted(name(topic), topic, threshold, metadata));
  }
}
