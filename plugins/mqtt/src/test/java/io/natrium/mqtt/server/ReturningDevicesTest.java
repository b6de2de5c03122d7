package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Devices with stored sessions that come back after something has changed at the server. */
@Timeout(60)
@Tag("slow")
class ReturningDevicesTest {

  private static final int NOT_AUTHORIZED = 5;

  @TempDir private Path store;

  private static String users(String one, String other) {
    return "authorization { timeout: 30, users: [{user: %s, password: p}, {user: %s, password: p}] }"
        .formatted(one, other);
  }

  private static MqttPeer.Connect as(MqttServer server, String user) {
    return server.connect(4).as(user, "p");
  }

  private static void leaveWithAMessage(MqttPeer device) throws IOException {
    device.subscribe("cmnd", 1);
    device.publish("cmnd", "on", 1, false);
    device.look();
    device.leave();
  }

  @Test
  void shouldResumeAfterPasswordsAreSwitchedOnAndAfterARename() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      leaveWithAMessage(server.connect(4).keep(1).open("nameless"));
      leaveWithAMessage(as(server, "unproven").keep(1).open("pump"));
      server.reload("", users("ann", "bob"));
      assertTrue(as(server, "bob").keep(1).open("nameless").hasSession());
      MqttPeer ann = as(server, "ann").keep(1).open("pump");
      assertEquals("on", ann.look().payload());
      ann.leave();
      assertEquals(NOT_AUTHORIZED, as(server, "bob").keep(1).open("pump").connack().last());
      server.reload("", users("anna", "bob"));
      assertEquals("on", as(server, "anna").keep(1).open("pump").look().payload());
    }
  }

  @Test
  void shouldLetACleanStartReplaceASessionThatIsNotConnected() throws Exception {
    try (MqttServer server =
        MqttServer.start(store, "strict_session_owner: true", users("ann", "bob"))) {
      MqttPeer ann = as(server, "ann").keep(1).open("pump");
      ann.subscribe("cmnd", 1);
      ann.leave();
      assertEquals(NOT_AUTHORIZED, as(server, "bob").open("pump").connack().last());
      server.reload("", users("ann", "bob"));
      try (MqttPeer bob = as(server, "bob").open("pump")) {
        assertEquals(0, bob.connack().last());
        assertFalse(bob.hasSession());
        assertTrue(bob.hasNothing());
      }
      assertEquals(0, server.state("$MQTT_msgs").number("consumer_count"));
    }
  }

  @Test
  void shouldKeepWaitingMessagesFromACleanStartOfAnotherUser() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", users("ann", "bob"))) {
      leaveWithAMessage(as(server, "ann").keep(1).open("pump"));
      MqttPeer worker = as(server, "ann").keep(1).open("worker");
      worker.subscribe("$share/g/jobs", 1);
      worker.leave();
      MqttPeer meter = as(server, "ann").keep(1).open("meter");
      meter.publish("jobs", "x", 1, false);
      meter.send(0x34, new MqttPeer.Body().text("unreleased").number(7, 2).done());
      meter.until(MqttPeer.PUBREC);
      meter.leave();
    }
    try (MqttServer server = MqttServer.start(store, "", users("ann", "bob"))) {
      for (String id : List.of("pump", "worker", "meter")) {
        assertEquals(NOT_AUTHORIZED, as(server, "bob").open(id).connack().last(), id);
      }
      assertEquals("on", as(server, "ann").keep(1).open("pump").receive().payload());
      assertEquals(0, as(server, "ann").open("meter").connack().last());
      server.reload("", users("eve", "bob"));
      assertEquals(0, as(server, "bob").open("worker").connack().last());
    }
  }

  @Test
  void shouldAdmitTheOwnerRightAfterAnotherUserWasRefused() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", users("ann", "bob"))) {
      for (int round = 0; round < 100; round++) {
        String id = "pump" + round;
        leaveWithAMessage(as(server, "ann").keep(1).open(id));
        try (MqttPeer bob = as(server, "bob").open(id)) {
          assertEquals(NOT_AUTHORIZED, bob.connack().last(), id);
          try (MqttPeer ann = as(server, "ann").keep(1).open(id)) {
            assertEquals(0, ann.connack().last(), id);
            assertTrue(ann.hasSession(), id);
          }
        }
      }
    }
  }

  @Test
  void shouldAdmitTheOwnerWhileAnotherUserIsChecked() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", users("ann", "bob"));
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      for (int round = 0; round < 100; round++) {
        String id = "pump" + round;
        leaveWithAMessage(as(server, "ann").keep(1).open(id));
        Future<MqttPeer> other = thread.submit(() -> as(server, "bob").open(id));
        try (MqttPeer ann = as(server, "ann").keep(1).open(id);
            MqttPeer bob = other.get()) {
          assertEquals(0, ann.connack().last(), id);
          assertEquals("on", ann.look().payload(), id);
          assertEquals(NOT_AUTHORIZED, bob.connack().last(), id);
        }
      }
    }
  }

  @Test
  void shouldAdmitOneOfTwoUsersWhoAskForAFreeIdentifierAtOnce() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", users("ann", "bob"));
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      for (int round = 0; round < 100; round++) {
        String id = "pump" + round;
        Future<MqttPeer> other = thread.submit(() -> as(server, "bob").open(id));
        try (MqttPeer ann = as(server, "ann").open(id);
            MqttPeer bob = other.get()) {
          assertEquals(NOT_AUTHORIZED, ann.connack().last() + bob.connack().last(), id);
        }
      }
    }
  }

  @Test
  void shouldDrainTheSessionThatHasFilledItsAccount() throws Exception {
    String limited =
        "accounts { A { jetstream { max_file: 20KB }, users: [{user: ann, password: p}] } }";
    try (MqttServer server = MqttServer.start(store, "", limited)) {
      MqttPeer away = as(server, "ann").keep(1).open("away");
      away.subscribe("data", 2);
      away.leave();
      int stored = fill(server, 4000) + fill(server, 100) + fill(server, 1);
      try (MqttPeer back = as(server, "ann").keep(1).will("gone", "x").open("away")) {
        assertTrue(back.hasSession());
        assertEquals(2, back.subscribe("data", 2));
        assertEquals(stored, back.receive(stored).size());
        Await.until("there is room again", () -> assertDoesNotThrow(() -> fill(server, 4000)) > 0);
      }
    }
  }

  /** Publishes until the server refuses; gives how many it has stored. */
  private static int fill(MqttServer server, int size) throws IOException {
    try (MqttPeer device = as(server, "ann").open("")) {
      int stored = 0;
      while (device.publish("data", "x".repeat(size), 1, false) != null) {
        stored++;
      }
      return stored;
    }
  }
}
