package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.callout.AuthCalloutPlugin;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.CalloutService;
import io.natrium.testkit.MqttPeer;
import io.natrium.testkit.RawClient;
import io.nats.client.NKey;
import io.nats.client.Options;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may connect, and what each may see: live, retained and replayed. */
@Timeout(60)
@Tag("slow")
class AccessTest {

  private static final int NOT_AUTHORIZED = 5;
  private static final int REFUSED = 0x80;

  private static MqttServer server;

  /** Refuses everything on {@code public.judged} but what says "good". */
  private static final class Judge implements ServerPlugin {

    @Override
    public void declare(Declaration declaration) {}

    @Override
    public void start(PluginContext context) {
      InterceptorSpec spec =
          new InterceptorSpec("$G", "public.judged", 0, Duration.ofSeconds(30), false, false);
      context
          .interceptors()
          .register(spec, message -> CompletableFuture.supplyAsync(judge(message)));
    }

    private static Supplier<Interception> judge(Message message) {
      boolean good = new String(message.payload(), UTF_8).equals("good");
      return () -> good ? new Interception.Pass() : new Interception.Reject("not this");
    }

    @Override
    public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void stop() {}
  }

  @BeforeAll
  static void start(@TempDir Path store) {
    server =
        MqttServer.start(
            store,
            "no_auth_user: ann",
            """
            authorization { timeout: 30, users: [
              { user: ann, password: ann }
              { user: bob, password: bob, permissions: {
                  publish: ["public.>"], subscribe: { allow: [">"], deny: ["secret.>"] } } }
              { user: cat, password: cat, permissions: { publish: { deny: "secret.>" } } }
              { user: web, password: web, allowed_connection_types: ["WEBSOCKET"] }
            ] }
            """,
            Map.of("judge", new Judge()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static MqttPeer.Connect connect(String user) {
    return new MqttPeer.Connect(server.port()).as(user, user);
  }

  @ParameterizedTest
  @CsvSource({"ann, ann, 0", "ann, wrong, 5", "web, web, 5", "nobody, x, 5"})
  void shouldAskForTheUsersOfTheServer(String user, String password, int code) throws IOException {
    MqttPeer peer = new MqttPeer.Connect(server.port()).as(user, password).open("u");
    assertEquals(code, peer.connack().last());
    assertTrue(code == 0 || peer.isClosed());
    peer.close();
  }

  @Test
  void shouldKnowWhoShowsNothing() throws IOException {
    assertEquals(0, new MqttPeer.Connect(server.port()).open("anonymous").connack().last());
  }

  @Test
  void shouldHideDeniedSubjectsHoweverTheyCome() throws IOException {
    try (MqttPeer ann = connect("ann").open("ann")) {
      ann.publish("secret/r", "retained", 1, true);
      ann.publish("open/r", "retained", 1, true);
      MqttPeer bob = connect("bob").keep(1).open("bob");
      assertEquals(REFUSED, bob.subscribe("secret/r", 1));
      assertEquals(1, bob.subscribe("+/r", 1));
      assertEquals("open/r retained 1 retained", bob.receive().text());
      bob.leave();
      ann.publish("secret/r", "replayed", 1, false);
      ann.publish("open/r", "replayed", 1, false);
      bob = connect("bob").keep(1).open("bob");
      assertEquals("open/r replayed 1", bob.receive().text());
      ann.publish("secret/r", "live", 0, false);
      ann.publish("open/r", "live", 0, false);
      assertEquals("open/r live 0", bob.receive().text());
      assertTrue(bob.hasNothing());
      bob.close();
    }
  }

  @Test
  void shouldDropPublishesThatAreNotAllowed() throws IOException {
    try (MqttPeer ann = connect("ann").open("annp");
        MqttPeer bob = connect("bob").version(5).open("bobp")) {
      ann.subscribe("#", 1);
      ann.subscribe("$MQTT/msgs/public/x", 1);
      assertEquals(0x87, bob.publish("private", "x", 1, true).last());
      assertEquals(0x87, bob.publish("$MQTT/msgs/public/x", "x", 1, false).last());
      bob.publish("public/x", "x", 1, false);
      String next = ann.receive().text();
      while (next.endsWith("retained")) {
        next = ann.receive().text();
      }
      assertEquals("public/x x 1", next);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void shouldDropPublishesWithQos2OfASessionThatAreNotAllowed(int version) throws IOException {
    String name = "twice" + version;
    MqttPeer ann = connect("ann").keep(1).open("ann" + name);
    ann.subscribe("+/" + name, 2);
    try (MqttPeer bob = connect("bob").version(version).keep(100).open(name)) {
      MqttPeer.Packet answer = bob.publish("private/" + name, "x", 2, true);
      assertEquals(version == 5 ? 0x87 : 1, answer.last()); // 3.1.1 gives only the identifier
      bob.publish("public/" + name, "y", 2, false);
      assertEquals("public/" + name + " y 2", ann.receive().text());
      assertTrue(ann.hasNothing());
    }
    MqttPeer late = connect("ann").open("late" + name);
    late.subscribe("private/" + name, 1);
    assertTrue(late.hasNothing());
    late.close();
    ann.close();
  }

  @Test
  void shouldNotRetainWhatAnInterceptorRefuses() throws IOException {
    try (MqttPeer ann = connect("ann").version(5).open("judged")) {
      ann.publish("public/judged", "good", 1, true);
      assertEquals(0x87, ann.publish("public/judged", "bad", 1, true).last());
      ann.subscribe("public/judged", 1);
      assertEquals("public/judged good 1 retained", ann.receive().text());
    }
  }

  @Test
  void shouldKeepWillsFromTheSubjectsOfTheServer() throws Exception {
    try (InternalClient nats = server.nats().server().client("$G")) {
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      nats.subscribe("$MQTT.own", null, message -> seen.add(new String(message.payload(), UTF_8)));
      connect("ann").will("$MQTT/own", "forged").open("heir").cut();
      connect("ann").open("heir").leave(); // comes in when the former connection is gone
      nats.publish("$MQTT.own", "real".getBytes(UTF_8));
      assertEquals("real", seen.poll(20, TimeUnit.SECONDS));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"$MQTT.sess.x", "$MQTT.msgs.x", "$MQTT.JSA.x", "echo $MQTT.sess.x"})
  void shouldKeepRestrictedNatsClientsFromTheSubjectsOfTheServer(String subjects)
      throws IOException {
    try (RawClient cat = server.nats().open()) {
      cat.frame();
      cat.send("CONNECT {\"user\":\"cat\",\"pass\":\"cat\",\"verbose\":false}\r\n");
      cat.send("PUB " + subjects + " 0\r\n\r\n");
      assertTrue(cat.flush().get(0).line().startsWith("-ERR 'Permissions Violation for Publish"));
    }
  }

  @Test
  void shouldNotGiveTheSessionOfAUserToAnother() throws IOException {
    MqttPeer ann = connect("ann").keep(1).open("mine");
    assertEquals(NOT_AUTHORIZED, connect("bob").open("mine").connack().last());
    assertTrue(ann.hasNothing());
    ann.leave();
    assertEquals(NOT_AUTHORIZED, connect("bob").keep(1).open("mine").connack().last());
    assertTrue(connect("ann").keep(1).open("mine").hasSession());
  }

  @Test
  void shouldShowClientsWithoutTheirSecrets() throws Exception {
    try (MqttPeer ann = connect("ann").open("shown");
        InternalClient nats = server.nats().server().client("$G")) {
      byte[] options = "{\"mqtt_client\":\"shown\",\"auth\":true}".getBytes(UTF_8);
      Message answer =
          nats.request("$SYS.REQ.ACCOUNT.PING.CONNZ", options, Duration.ofSeconds(20))
              .toCompletableFuture()
              .get();
      String all = new String(answer.payload(), UTF_8);
      assertTrue(all.contains("\"mqtt_client\":\"shown\""), all);
      assertTrue(all.contains("\"type\":\"mqtt\""), all);
      assertFalse(all.contains("password"), all);
      assertTrue(ann.hasNothing());
    }
  }

  @Test
  void shouldRefuseOtherVersionsInTheirWords() throws IOException {
    try (MqttPeer peer = new MqttPeer.Connect(server.port()).version(6).open("new")) {
      assertEquals(1, peer.connack().last());
      assertNull(peer.next());
    }
  }

  @Test
  void shouldAskTheCallout(@TempDir Path store) throws Exception {
    NKey issuer = CalloutService.newIssuer();
    String config =
        """
    accounts { AUTH { users: [{user: auth, password: pwd}] }, APP { jetstream: on } }
    authorization { timeout: 30, auth_callout { issuer: %s, account: AUTH, auth_users: [auth] } }
    """
            .formatted(CalloutService.publicKey(issuer));
    String types = "\"allowed_connection_types\":[\"%s\"]";
    try (MqttServer own =
            MqttServer.start(store, "", config, Map.of("auth-callout", new AuthCalloutPlugin()));
        CalloutService service =
            CalloutService.open(
                new Options.Builder()
                    .server(own.nats().url())
                    .userInfo("auth", "pwd")
                    .connectionTimeout(Duration.ofSeconds(30)),
                issuer,
                asked ->
                    asked.admit(
                        "APP",
                        CalloutService.UserPart.PLAIN.with(types.formatted(asked.password()))));
        MqttPeer admitted = own.connect(4).as("device", "MQTT").open("");
        MqttPeer refused = own.connect(4).as("device", "MQTT_WS").open("")) {
      assertEquals(0, admitted.connack().last());
      assertEquals(NOT_AUTHORIZED, refused.connack().last());
      assertEquals(2, service.asked().size());
      own.connect(5).as("device", "MQTT").open("meter-17").close();
      assertEquals("meter-17", List.copyOf(service.asked()).get(2).text("mqtt_id"));
      MqttPeer owner = own.connect(4).as("device", "MQTT").keep(1).open("pump");
      owner.subscribe("cmnd", 1);
      owner.publish("cmnd", "on", 1, false);
      owner.look();
      owner.leave();
      assertEquals(
          NOT_AUTHORIZED, own.connect(4).as("guest", "MQTT").open("pump").connack().last());
      assertEquals(
          "on", own.connect(4).as("device", "MQTT").keep(1).open("pump").receive().payload());
    }
  }
}
