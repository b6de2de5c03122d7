package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Operators look up and delete the sessions of a single server. */
@Timeout(120)
@Tag("slow")
class SessionAdminTest {
  private static final String DELETE = "$MQTT.API.SESSION.DELETE";
  private static final String ACCOUNTS =
      """
      accounts {
        PLANT { jetstream: on, exports: [{service: "$MQTT.API.>"}], users: [
          {user: plant, password: p}
          {user: denied, password: p, permissions: {publish: {deny: "$JS.API.>"}}}
        ] }
        OTHER { jetstream: on, users: [{user: other, password: p}] }
        EMPTY { jetstream: on, users: [{user: empty, password: p}]
          imports: [{service: {account: PLANT, subject: "$MQTT.API.SESSION.DELETE"}, to: imported}] }
        SYS { users: [{user: sys, password: p}] }
      }
      system_account: SYS
      """;

  @TempDir private static Path store;
  private static MqttServer server;

  @BeforeAll
  static void start() {
    server = MqttServer.start(store, "max_queued_messages: 2", ACCOUNTS);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static MqttPeer.Connect device() {
    return server.connect(5).as("plant", "p");
  }

  private static JsonObject ask(String account, String subject, Map<String, ?> body) {
    try (RawClient client =
        RawClient.login(server.nats().server(), account.toLowerCase(Locale.ROOT), "p")) {
      byte[] json = new JsonOut().tree(body).bytes();
      client.sendLines("SUB answer 1", "PUB " + subject + " answer " + json.length);
      client.send(json);
      client.send("\r\n");
      return JsonObject.read(client.payloadOn("answer"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** As the server asks for a consumer or a stream, with no user behind it. */
  private static JsonObject askInternally(String account, String subject, Map<String, ?> body) {
    try (InternalClient client = server.nats().server().client(account)) {
      Message answer =
          client
              .request(subject, new JsonOut().tree(body).bytes(), Duration.ofSeconds(30))
              .toCompletableFuture()
              .join();
      return JsonObject.read(new String(answer.payload(), UTF_8));
    }
  }

  private static List<JsonObject> find(String account, String id) {
    AtomicReference<JsonObject> data = new AtomicReference<>();
    Await.until(
        "a complete lookup",
        () -> {
          data.set(
              ask("SYS", "$SYS.REQ.SERVER.PING.MQTTZ", Map.of("account", account, "client_id", id))
                  .object("data"));
          return data.get().has("sessions") && !data.get().has("errors");
        });
    return data.get().objects("sessions");
  }

  private static JsonObject await(String id, String state) {
    Await.until(
        id + " is " + state, () -> texts(find("PLANT", id), "state").equals(List.of(state)));
    return find("PLANT", id).get(0);
  }

  private static List<String> texts(List<JsonObject> objects, String field) {
    return objects.stream().map(each -> each.text(field)).toList();
  }

  private static long refusal(String account, String subject, Object id) {
    return ask(account, subject, Map.of("client_id", id)).object("error").number("code");
  }

  @Test
  void shouldShowAnAbsentSessionWithoutPayloadsAfterARestart() throws Exception {
    String id = "pump \"7\".>/é";
    try (MqttPeer pump =
            device().keep(900).will("status/v1.2", "secret", 600).retainWill().open(id);
        MqttPeer panel = device().open("")) {
      pump.subscribe("pump/+", 1);
      pump.cut();
      await(id, "absent");
      for (int i = 0; i < 5; i++) {
        panel.publish("pump/on", "secret", 1, false);
      }
    }
    Await.until("the drops", () -> await(id, "absent").object("queue").number("dropped") == 3);
    stop();
    start();
    JsonObject shown = find("", id).get(0);
    assertEquals(
        List.of(Map.of("filter", "pump/+", "qos", 1L)), shown.members().get("subscriptions"));
    assertEquals(2, shown.object("queue").number("messages"));
    assertEquals("plant", shown.text("user"));
    assertEquals("status/v1.2", shown.object("will").text("topic"));
    assertTrue(shown.object("will").flag("retain"));
    assertEquals(
        Instant.parse(shown.object("last_disconnect").text("time")).plusSeconds(600),
        Instant.parse(shown.object("will").text("due")));
    assertFalse(shown.toString().contains("secret") || shown.toString().contains("c2VjcmV0"));
  }

  @Test
  void shouldShowACleanSessionAndItsEnd() throws Exception {
    List<String> filters = List.of("$share/g/jobs/#", "/a b/+", "b/#", "c", "c/#");
    try (MqttPeer clean = device().open("clean")) {
      clean.subscribe(filters.toArray(String[]::new));
      JsonObject shown = await("clean", "connected");
      assertFalse(shown.flag("persistent", true));
      assertEquals(filters, texts(shown.objects("subscriptions"), "filter"));
      clean.leave();
    }
    assertEquals("Client Closed", await("clean", "ended").object("last_disconnect").text("reason"));
  }

  @Test
  void shouldDeleteOnlyInTheAccountOfTheRequester() throws Exception {
    try (MqttPeer own = device().keep(900).will("gone", "x", 600).open("twin");
        MqttPeer other = server.connect(5).as("other", "p").keep(900).open("twin");
        MqttPeer witness = device().open("")) {
      own.subscribe("twin", 1);
      witness.subscribe("gone", 0);
      assertEquals(List.of("OTHER", "PLANT"), texts(find("", "twin"), "account"));
      String consumer = await("twin", "connected").object("queue").text("consumer");
      assertTrue(ask("PLANT", DELETE, Map.of("client_id", "twin")).flag("success"));
      assertEquals(0x98, own.until(MqttPeer.DISCONNECT).at(0));
      assertEquals("gone x 0", witness.receive().text());
      await("twin", "ended");
      assertFalse(
          ask("PLANT", "$JS.API.CONSUMER.NAMES.$MQTT_msgs", Map.of())
              .texts("consumers")
              .contains(consumer));
      assertEquals(404, refusal("PLANT", DELETE, "twin"));
      assertTrue(other.hasNothing());
    }
  }

  @Test
  void shouldRefuseRestrictedUsersDevicesAndImporters() throws Exception {
    String body = "{\"client_id\":\"kept\"}";
    try (MqttPeer kept = device().keep(900).open("kept");
        MqttPeer device = device().open("");
        RawClient denied = RawClient.login(server.nats().server(), "denied", "p")) {
      denied.sendLines("PUB " + DELETE + " reply " + body.length(), body);
      assertTrue(denied.settle().contains("Permissions Violation"));
      byte[] responseTopic = new MqttPeer.Body().raw((byte) 8).text("reply").done();
      assertEquals(
          0x87, device.publish(DELETE.replace('.', '/'), body, 1, false, responseTopic).at(2));
      assertEquals(
          403,
          askInternally("EMPTY", "imported", Map.of("client_id", "kept"))
              .object("error")
              .number("code"));
      assertEquals(403, refusal("EMPTY", "imported", "kept"));
      assertThrows(
          CompletionException.class,
          () -> askInternally("OTHER", "$SYS.REQ.SERVER.PING.MQTTZ", Map.of("client_id", "kept")));
      assertTrue(kept.hasNothing());
    }
  }

  @Test
  void shouldCreateNoStreamsAndRefuseBadRequests() {
    assertEquals(List.of(), find("EMPTY", "nobody"));
    assertEquals(List.of(), find("UNKNOWN", "nobody"));
    assertEquals(404, refusal("EMPTY", DELETE, "nobody"));
    assertEquals(0, ask("EMPTY", "$JS.API.INFO", Map.of()).number("streams", -1));
    for (Object id : List.of("", 7L, "x".repeat(65_536))) {
      assertEquals(400, refusal("PLANT", DELETE, id));
      assertTrue(refusal("SYS", "$SYS.REQ.SERVER.PING.MQTTZ", id) >= 400);
    }
  }
}
