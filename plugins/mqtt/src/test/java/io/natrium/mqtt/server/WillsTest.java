package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wills through faults. The test writes the records that other servers would. */
@Timeout(120)
@Tag("slow")
class WillsTest {

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) throws IOException {
    server = MqttServer.start(store, "", "server_name: own");
    server.connect(4).open("").leave();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String subjectOf(String id) {
    return "$MQTT.sess." + AccountHash.of(id);
  }

  private static String last(MqttServer of, String stream, String subject) {
    return new String(
        Base64.getDecoder()
            .decode(
                of.ask("$JS.API.STREAM.MSG.GET." + stream, "{'last_by_subj':'" + subject + "'}")
                    .object("message")
                    .text("data")),
        UTF_8);
  }

  private static String record(String id) {
    return last(server, "$MQTT_sess", subjectOf(id));
  }

  /** Leaves the record of a connection whose will is not out, and gives it to a server. */
  private static void crash(MqttPeer.Connect device, String id, String holder) throws IOException {
    MqttPeer peer = device.open(id);
    String connected = record(id);
    peer.leave();
    Await.until("the end is stored", () -> !record(id).contains("\"server\""));
    server.ask(subjectOf(id), connected.replace(AccountHash.of("own"), AccountHash.of(holder)));
  }

  private static MqttPeer witness(String topic) throws IOException {
    MqttPeer witness = server.connect(4).open("");
    witness.subscribe(topic, 0);
    return witness;
  }

  @Test
  void shouldPublishADelayedWillAfterARestartWithoutAClient(@TempDir Path store) throws Exception {
    try (MqttServer first = MqttServer.start(store, "", "")) {
      first.connect(5).keep(2).will("ends", "x", 1000).retainWill().open("ends").cut();
      first.connect(5).keep(1000).will("resumes", "x", 1000).retainWill().open("resumes").cut();
    }
    try (MqttServer second = MqttServer.start(store, "", "")) {
      Await.until(
          "the will is retained",
          () -> last(second, "$MQTT_rmsgs", "$MQTT.rmsgs.ends").equals("x"));
      Await.until(
          "its session has ended", () -> last(second, "$MQTT_sess", subjectOf("ends")).isEmpty());
      MqttPeer resumed = second.connect(5).keep(1000).open("resumes");
      assertTrue(resumed.hasSession());
      resumed.leave();
      second.connect(5).open("resumes").leave();
      assertEquals("", last(second, "$MQTT_rmsgs", "$MQTT.rmsgs.resumes"));
    }
  }

  @Test
  void shouldPublishTheWillsOfAServerThatStaysAway() throws Exception {
    try (MqttPeer witness = witness("away")) {
      crash(server.connect(5).keep(1000).will("away", "wrong", 1000), "patient", "dead");
      long claim = JsonObject.read(record("patient")).number("claim");
      crash(server.connect(5).keep(1000).will("away", "x", 1), "away", "dead");
      assertEquals("away x 0", witness.receive().text());
      Await.until("the will has left the record", () -> !record("away").contains("\"will\""));
      assertTrue(record("away").contains("Server Lost"));
      Await.until("the other will waits", () -> record("patient").contains("Server Lost"));
      // By that, a holder that is back knows to close its device, which can then cancel the will.
      assertNotEquals(claim, JsonObject.read(record("patient")).number("claim"));
    }
  }

  @Test
  void shouldRecoverLargeWillsAndThoseOnDollarTopics() throws Exception {
    String large = "x".repeat(60_000);
    try (MqttPeer witness = witness("$bridge/state")) {
      crash(server.connect(4).will("$bridge/state", large), "bridge", "dead");
      server.connect(4).open("bridge").leave();
      assertEquals("$bridge/state " + large + " 0", witness.receive().text());
    }
  }

  /** A republish can write the record of a session, with a will to any subject. */
  @Test
  void shouldPublishRecoveredWillsWithoutTheRightsOfTheServer() throws Exception {
    server.ask("$JS.API.STREAM.CREATE.KEPT", "{'name':'KEPT'}");
    try (InternalClient nats = server.nats().server().client("$G")) {
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      nats.subscribe(
          "$JS.API.STREAM.DELETE.KEPT",
          null,
          message -> seen.add(new String(message.payload(), UTF_8)));
      crash(server.connect(4).will("$JS/API/STREAM/DELETE/KEPT", ""), "forged", "dead");
      server.connect(4).open("forged").leave();
      assertFalse(server.ask("$JS.API.STREAM.INFO.KEPT", "").has("error"));
      server.connect(4).will("$JS/API/STREAM/DELETE/KEPT", "checked").open("").cut();
      assertEquals("checked", seen.poll(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void shouldNotRepeatAWillThatWasOutBeforeTheCrash() throws Exception {
    try (MqttPeer witness = witness("once")) {
      MqttPeer device = server.connect(4).will("once", "x").retainWill().open("once");
      String connected = record("once");
      device.cut();
      assertEquals("once x 0", witness.receive().text());
      Await.until("the end is stored", () -> record("once").isEmpty());
      server.ask(
          subjectOf("once"), connected.replace(AccountHash.of("own"), AccountHash.of("dead")));
      try (MqttPeer back = server.connect(4).open("once")) {
        back.publish("once", "birth", 1, false);
        assertEquals("once birth 0", witness.receive().text());
      }
    }
  }

  /** A login probes the former holder between its read and its write of the record. */
  private static InternalClient overwriteDuringLogins(String id, String holder, String changed) {
    InternalClient other = server.nats().server().client("$G");
    other.subscribe(
        "$MQTT.sess.server-" + AccountHash.of(holder),
        null,
        probe -> other.publish(subjectOf(id), changed.getBytes(UTF_8)));
    return other;
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void shouldLetADeviceInWhileAnotherServerEndsItsFormerConnection(boolean hasWill, boolean resumes)
      throws Exception {
    String id = "raced-" + hasWill + '-' + resumes;
    server.connect(5).keep(1000).open(id).leave();
    Await.until("the end is stored", () -> !record(id).contains("\"server\""));
    String ended = record(id);
    MqttPeer.Connect device = server.connect(5).keep(1000);
    crash(hasWill ? device.will(id, "x") : device, id, id);

    InternalClient other = overwriteDuringLogins(id, id, ended);
    try (other;
        MqttPeer witness = witness(id);
        MqttPeer back = (resumes ? server.connect(5).keep(1000) : server.connect(5)).open(id)) {
      back.publish(id, "birth", 1, false);
      assertEquals(id + " birth 0", witness.receive().text());
      assertEquals(resumes, record(id).contains(JsonObject.read(ended).text("key")));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldYieldToASimultaneousLoginOnlyIfThatStays(boolean stays) throws Exception {
    String id = "rivalled-" + stays;
    server.connect(5).keep(1000).open(id).leave();
    Await.until("the end is stored", () -> !record(id).contains("\"server\""));
    String ended = record(id);
    crash(server.connect(5).keep(1000), id, id);
    String taken = record(id).replace(AccountHash.of(id), AccountHash.of("rival of " + id));
    String encoded = Base64.getEncoder().encodeToString(taken.getBytes(UTF_8));

    try (InternalClient rival = overwriteDuringLogins(id, id, taken)) {
      rival.subscribe("$MQTT.takeover." + AccountHash.of("rival of " + id), null, request -> {});
      rival.subscribe(
          ">",
          null,
          answer -> {
            if (!stays && new String(answer.payload(), UTF_8).contains(encoded)) {
              rival.publish(subjectOf(id), ended.getBytes(UTF_8)); // the login has seen the rival
            }
          });
      try (MqttPeer device = server.connect(5).keep(1000).open(id)) {
        assertTrue(stays ? device.connack() == null : device.hasSession());
        assertEquals(stays, record(id).equals(taken));
      }
    }
  }

  @Test
  void shouldCloseAConnectionWhoseSessionIsTakenAndKeepItsStatusOut() throws Exception {
    try (MqttPeer stale = server.connect(5).will("taken", "offline").retainWill().open("taken")) {
      stale.publish("taken", "online", 1, true);
      server.ask(subjectOf("taken"), "{'id':'taken','key':'k','expiry':1000}");
      assertNull(stale.publish("taken", "stale", 1, true));
      server.connect(4).open("taken").leave();
      assertEquals("online", last(server, "$MQTT_rmsgs", "$MQTT.rmsgs.taken"));
    }
  }

  @Test
  void shouldCloseAConnectionThatAnotherServerHasEnded() throws Exception {
    String probe = "$MQTT.sess.server-" + AccountHash.of("own");
    try (MqttPeer witness = witness("ended");
        MqttPeer stale = server.connect(5).will("ended", "x").open("ended");
        MqttPeer other = server.connect(5).will("other", "x").open("other")) {
      server.ask("$JS.API.STREAM.PURGE.$MQTT_sess", "{'filter':'" + subjectOf("ended") + "'}");
      server.ask(probe, "{'probe':'asked'}");
      assertEquals(0x89, stale.until(MqttPeer.DISCONNECT).at(0));
      assertTrue(last(server, "$MQTT_sess", probe).contains("answered"));
      server.connect(4).open("ended").leave();
      assertTrue(witness.hasNothing());
      assertTrue(other.hasNothing());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1000})
  void shouldPublishAWillWhoseRecordWasPurged(int delay) throws Exception {
    String id = "purged" + delay;
    try (MqttPeer witness = witness(id)) {
      MqttPeer device = server.connect(5).keep(1000).will(id, "x", delay).open(id);
      server.ask("$JS.API.STREAM.PURGE.$MQTT_sess", "{'filter':'" + subjectOf(id) + "'}");
      device.cut();
      assertEquals(id + " x 0", witness.receive().text());
    }
  }

  @Test
  void shouldRetainAWillOnceItsStreamTakesIt(@TempDir Path store) throws Exception {
    String config =
        "{'name':'$MQTT_rmsgs','subjects':['$MQTT.rmsgs.>'],'allow_msg_ttl':true,'max_msgs_per_subject':1,'max_msg_size':%d}";
    try (MqttServer full = MqttServer.start(store, "", "");
        MqttPeer witness = full.connect(4).open("")) {
      witness.subscribe("full/+", 0);
      assertFalse(full.ask("$JS.API.STREAM.UPDATE.$MQTT_rmsgs", config.formatted(1)).has("error"));
      for (String id : List.of("gone", "back")) {
        full.connect(4).will("full/" + id, "x").retainWill().open(id).cut();
        assertEquals("full/" + id + " x 0", witness.receive().text());
      }
      full.connect(4).open("back").leave();
      full.ask("$JS.API.STREAM.UPDATE.$MQTT_rmsgs", config.formatted(-1));
      Await.until(
          "the will is retained",
          () -> last(full, "$MQTT_rmsgs", "$MQTT.rmsgs.full.gone").equals("x"));
      assertEquals("", last(full, "$MQTT_rmsgs", "$MQTT.rmsgs.full.back"));
      assertTrue(witness.hasNothing());
    }
  }

  @Test
  void shouldRetainTheLastStatusOfADeviceThatLeavesAtOnce() throws Exception {
    MqttPeer device = server.connect(4).will("polite", "lost").retainWill().open("polite");
    for (int i = 0; i <= 100; i++) {
      device.publish("polite", "state " + i, 0, true);
    }
    device.leave();
    server.connect(4).open("polite").leave();
    assertEquals("state 100", last(server, "$MQTT_rmsgs", "$MQTT.rmsgs.polite"));
  }

  @Test
  void shouldKeepARecordWithinTheMaxPayload(@TempDir Path store) throws Exception {
    String large = "x".repeat(60_000);
    try (MqttServer small = MqttServer.start(store, "", "max_payload: 64KB");
        MqttPeer witness = small.connect(4).open("")) {
      witness.subscribe("large", 0);
      MqttPeer device = small.connect(5).keep(1000).will("large", large, 1000).open("large");
      assertTrue(small.state("$MQTT_sess").number("bytes") < 1000);
      device.cut();
      assertEquals("large " + large + " 0", witness.receive().text());
    }
  }
}
