package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What happens when retained topics or wills fill their share of the memory budget. */
@Timeout(60)
@Tag("slow")
class MemoryBudgetTest {
  /** A stream stores a common prefix once, so the topics fill their share before it does. */
  private static final String PREFIX = "long".repeat(1000) + '/';

  private static final int PACKET_TOO_LARGE = 0x95;
  private static final int QUOTA_EXCEEDED = 0x97;

  private static MqttServer start(Path store) {
    return MqttServer.start(store, "", "", more -> more.memoryBudget(32 << 20));
  }

  private static int retain(MqttPeer device, int topic, String payload) throws IOException {
    MqttPeer.Packet answer = device.publish(PREFIX + topic, payload, 1, true);
    return answer.body().length > 2 ? answer.at(2) : 0;
  }

  @Test
  void shouldRefuseForItsSizeAPublishWhoseCopiesCannotFit(@TempDir Path store) throws IOException {
    try (MqttServer server =
            MqttServer.start(store, "", "max_payload: 8MB", more -> more.memoryBudget(48 << 20));
        MqttPeer device = server.connect(5).open("")) {
      device.send(
          0x33, new MqttPeer.Body().text("image").number(9, 2).raw(new byte[2 << 20]).done());
      assertEquals(2, device.until(MqttPeer.PUBACK).body().length);
      device.send(
          0x32, new MqttPeer.Body().text("image").number(9, 2).raw(new byte[3 << 20]).done());
      assertEquals(PACKET_TOO_LARGE, device.until(MqttPeer.DISCONNECT).at(0));
    }
  }

  @Test
  void shouldRefuseOnlyNewTopicsAndSayWhy(@TempDir Path store) throws IOException {
    int topics = 0;
    try (MqttServer server = start(store);
        MqttPeer device = server.connect(5).open("")) {
      while (topics < 4000 && retain(device, topics, "first") == 0) {
        topics++;
      }
      MqttPeer.Packet refusal = device.publish(PREFIX + "new", "first", 1, true);
      assertEquals(QUOTA_EXCEEDED, refusal.at(2));
      assertTrue(new String(refusal.body(), UTF_8).contains("memory budget"));
      assertEquals(0, retain(device, 0, "second"));
      assertEquals(0, retain(device, 1, ""));
    }
    try (MqttServer server = start(store);
        MqttPeer panel = server.connect(5).open("")) {
      panel.subscribe(PREFIX + 0, 0);
      assertEquals(PREFIX + "0 second 0 retained", panel.receive().text());
      panel.subscribe(PREFIX + (topics - 1), 0);
      assertTrue(panel.receive().retain());
    }
  }

  @Test
  void shouldRefuseLargeWillsUntilOthersHaveLeft(@TempDir Path store) throws IOException {
    try (MqttServer server = start(store)) {
      List<MqttPeer> devices = new ArrayList<>();
      do {
        devices.add(withWill(server, 60_000));
      } while (devices.size() < 100 && devices.get(devices.size() - 1).connack().at(1) == 0);
      try (MqttPeer refused = devices.remove(devices.size() - 1);
          MqttPeer small = withWill(server, 10)) {
        assertEquals(QUOTA_EXCEEDED, refused.connack().at(1));
        assertEquals(0, small.connack().at(1));
      }
      for (MqttPeer device : devices) {
        device.leave();
        device.close();
      }
      Await.until(
          "there is room again",
          () ->
              assertDoesNotThrow(
                  () -> {
                    try (MqttPeer device = withWill(server, 60_000)) {
                      return device.connack().at(1) == 0;
                    }
                  }));
    }
  }

  private static MqttPeer withWill(MqttServer server, int length) throws IOException {
    return server.connect(5).will("gone", "w".repeat(length)).open("");
  }
}
