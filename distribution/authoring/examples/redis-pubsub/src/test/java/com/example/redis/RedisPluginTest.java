package com.example.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.junit.ServerUnderTest;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.InternalClient;
import io.natrium.tcp.TcpPlugin;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.exceptions.JedisDataException;

@Timeout(60)
class RedisPluginTest {

  private static final String USERS =
      """
      authorization { timeout: 30, users: [
        { user: alice, password: wonder }
        { user: bob, password: builder, permissions: { publish: "news.>", subscribe: "news.>" } }
      ] }
      """;

  private ServerUnderTest server;

  @AfterEach
  void close() {
    if (server != null) {
      server.close();
    }
  }

  private ServerUnderTest describe(String config, String fields) {
    String block = "\nplugins { redis-pubsub { listen: \"127.0.0.1:0\", " + fields + " } }";
    server = ServerUnderTest.with(config + block).plugin("redis-pubsub", RedisPlugin::new);
    return server;
  }

  private URI url() {
    return url(server.server());
  }

  private static URI url(NatsServer running) {
    return URI.create(running.ports().of("redis-pubsub").get(0));
  }

  /** The answers to commands that are sent at once. */
  private List<String> pipeline(String... commands) throws Exception {
    try (Peer peer = new Peer(url())) {
      peer.send(commands);
      return peer.finish();
    }
  }

  private JsonObject api(String request, String body) throws Exception {
    try (InternalClient client = server.server().client()) {
      var reply =
          client.request("$JS.API." + request, body.getBytes(UTF_8), Duration.ofSeconds(30));
      JsonObject json =
          JsonObject.read(new String(reply.toCompletableFuture().get().payload(), UTF_8));
      assertFalse(json.has("error"), json::toString);
      return json;
    }
  }

  private void createStream() throws Exception {
    api(
        "STREAM.CREATE.ORDERS",
        "{\"name\":\"ORDERS\",\"subjects\":[\"orders\"],\"max_msg_size\":40}");
  }

  @Test
  void servesJedis() throws Exception {
    describe(USERS, "").start();
    String login = "redis://alice:wonder@" + url().getAuthority();
    List<String> got = new ArrayList<>();
    try (RedisClient client = RedisClient.create(URI.create(login))) {
      client.psubscribe(
          new JedisPubSub() {
            @Override
            public void onPSubscribe(String pattern, int count) {
              got.add("receivers: " + client.publish("news.uk.rain", "again"));
            }

            @Override
            public void onPMessage(String pattern, String channel, String message) {
              got.add(pattern + " " + channel + " " + message);
              punsubscribe();
            }
          },
          "news.*");
      assertEquals(List.of("receivers: 1", "news.* news.uk.rain again"), got);
      assertEquals(0, client.publish("news.uk.rain", "unheard"));
    }
  }

  @Test
  void deliversMessagesOfNatsBetweenTheConfirmations() throws Exception {
    describe("", "").start();
    try (Peer peer = new Peer(url());
        InternalClient nats = server.server().client()) {
      peer.send("SUBSCRIBE a b");
      assertEquals("subscribe a :1", peer.read());
      assertEquals("subscribe b :2", peer.read());
      nats.publish("b", "hi".getBytes(UTF_8));
      assertEquals("message b hi", peer.read());
      peer.send("PING", "PUBLISH a no", "UNSUBSCRIBE", "PUBLISH a unheard", "QUIT", "PING");
      assertLinesMatch(
          List.of("pong ", "-ERR only .*", "unsubscribe a :1", "unsubscribe b :0", ":0", "+OK"),
          peer.finish());
    }
  }

  @Test
  void runsNothingAfterARefusedLogin() throws Exception {
    describe(USERS, "").start();
    assertLinesMatch(List.of("-NOAUTH .*"), pipeline("PUBLISH a hi", "PING"));
    assertLinesMatch(
        List.of("+OK", "-WRONGPASS .*"), pipeline("AUTH alice wonder", "AUTH bob no", "PING"));
  }

  @Test
  void takesAPasswordWithoutUserAsAToken() throws Exception {
    describe("authorization { token: secret }", "").start();
    assertEquals(List.of("+OK", "+PONG"), pipeline("AUTH secret", "PING"));
  }

  @Test
  void appliesThePermissionsOfTheUser() throws Exception {
    describe(USERS, "").start();
    assertLinesMatch(
        List.of("+OK", "-NOPERM .*", "-NOPERM .*: secret", "-NOPERM XADD .*", ":0"),
        pipeline(
            "AUTH bob builder",
            "PUBLISH secret hi",
            "SUBSCRIBE news.a secret",
            "XADD news.a * a 1",
            "PUBLISH news.a unheard"));
  }

  @Test
  void closesASubscriberThatLosesItsPermission(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("server.conf");
    String block = "plugins { redis-pubsub { listen: \"127.0.0.1:0\" } }\n";
    Files.writeString(file, block + USERS);
    try (NatsServer reloaded =
            NatsServer.builder()
                .configFile(file)
                .withoutListener()
                .plugin("tcp", new TcpPlugin())
                .plugin("auth-basic", new BasicAuthPlugin())
                .plugin("redis-pubsub", new RedisPlugin())
                .build()
                .start();
        Peer peer = new Peer(url(reloaded))) {
      peer.send("AUTH bob builder", "SUBSCRIBE news.a");
      assertEquals("+OK", peer.read());
      assertEquals("subscribe news.a :1", peer.read());
      Files.writeString(file, block + USERS.replace("news.>", "sports.>"));
      reloaded.reload();
      assertEquals("-NOPERM a subscription is no longer allowed", peer.read());
      assertNull(peer.read());
    }
  }

  @Test
  void refusesBadCommandsAndClosesOnlyForThoseThatItCannotRead() throws Exception {
    describe("max_payload: 1024", "").start();
    try (Jedis client = new Jedis(url().getHost(), url().getPort(), 30_000)) {
      var error = assertThrows(JedisDataException.class, () -> client.publish("a b", "hi"));
      assertTrue(error.getMessage().contains("without spaces"), error::getMessage);
      assertEquals("PONG", client.ping());
    }
    assertLinesMatch(
        List.of(
            "-ERR a name .*",
            "-ERR a pattern .*",
            "-ERR a pattern .*",
            "-ERR wrong number .*",
            "-ERR only XADD .*",
            "-ERR unknown command 'A  B'",
            "-ERR the message exceeds .*",
            "-ERR Protocol error: a command is too large"),
        pipeline(
            "SUBSCRIBE a.*",
            "PSUBSCRIBE a*",
            "PSUBSCRIBE a.*.b",
            "PUBLISH a",
            "XADD a 1-1 a 1",
            "a\r\nb",
            "PUBLISH a " + "x".repeat(1025),
            "PUBLISH a " + "x".repeat(20_000),
            "PING"));
  }

  @Test
  void answersEachEntryInOrderWhateverBecomesOfIt() throws Exception {
    describe("", "store_timeout: \"30s\"").withJetStream().start();
    createStream();
    assertLinesMatch(
        List.of(
            "1-0",
            "+PONG",
            "-ERR no stream stores this key",
            "-ERR message size exceeds .*",
            "2-0"),
        pipeline(
            "XADD orders * a 1",
            "PING",
            "XADD other * a 1",
            "XADD orders * a " + "x".repeat(40),
            "XADD orders * a 2"));
  }

  @Test
  void timesOutIfOnlyASubscriberReplies() throws Exception {
    describe("", "store_timeout: \"200ms\"").start();
    try (InternalClient nats = server.server().client()) {
      nats.subscribe(
          "orders", null, entry -> nats.publish(entry.reply(), "thanks".getBytes(UTF_8)));
      assertLinesMatch(
          List.of("-ERR no stream has answered in time.*", "+PONG"),
          pipeline("XADD orders * a 1", "PING"));
    }
  }

  @Test
  void waitsForTheVerdictOfAnInterceptor() throws Exception {
    var spec =
        new InterceptorSpec(Grant.GLOBAL_ACCOUNT, "held", 0, Duration.ofSeconds(30), false, false);
    describe("", "")
        .plugin(
            "judge",
            () ->
                (PluginContext context) ->
                    context
                        .interceptors()
                        .register(
                            spec,
                            message ->
                                CompletableFuture.completedStage(
                                    new Interception.Refuse("closed"))))
        .start();
    assertLinesMatch(
        List.of("-NOPERM .*: closed", ":0", "-NOPERM .*: closed", "+PONG"),
        pipeline("PUBLISH held hi", "PUBLISH free hi", "XADD held * a 1", "PING"));
  }

  @Test
  void refusesTheNextCommandInLameDuckMode() throws Exception {
    describe("", "").start();
    try (Peer peer = new Peer(url())) {
      peer.send("PING");
      String answer = peer.read();
      server.server().lameDuck();
      while ("+PONG".equals(answer)) { // the notice reaches the peer's loop a moment later
        peer.send("PING");
        answer = peer.read();
      }
      assertEquals("-ERR the server is leaving, connect again", answer);
      assertNull(peer.read());
    }
  }

  @Test
  void keepsEntriesOverAReloadAndARestart() throws Exception {
    describe("", "store_timeout: \"30s\"").withJetStream().start();
    createStream();
    try (Jedis client = new Jedis(url().getHost(), url().getPort(), 30_000);
        Peer subscriber = new Peer(url())) {
      assertEquals(
          new StreamEntryID(1, 0),
          client.xadd("orders", StreamEntryID.NEW_ENTRY, Map.of("item", "tea")));
      subscriber.send("SUBSCRIBE a");
      assertEquals("subscribe a :1", subscriber.read());
      server.server().reloadPlugin("redis-pubsub", Duration.ofSeconds(5)).get(30, SECONDS);
      assertNull(subscriber.read());
    }
    assertEquals(List.of("2-0"), pipeline("XADD orders * item milk"));
    server.restart();
    assertEquals(List.of("3-0"), pipeline("XADD orders * item jam"));
    String data = api("STREAM.MSG.GET.ORDERS", "{\"seq\":1}").object("message").text("data");
    assertEquals("{\"item\":\"tea\"}", new String(Base64.getDecoder().decode(data), UTF_8));
  }
}
