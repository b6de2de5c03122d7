package io.natrium.auth.jwt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.auth.jwt.JwtAuthPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.TestServers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Resolvers after restarts and reloads, with damaged files and with web servers that fail. */
@Timeout(60)
@Tag("slow")
class ResolversTest {
  private static final TokenKey OPERATOR = TokenKey.operator();
  private static final TokenKey SYSTEM = TokenKey.account();
  private static final TokenKey ACCOUNT = TokenKey.account();
  private static final TokenKey USER = TokenKey.user();
  private static final String OPERATOR_TOKEN = OPERATOR.operatorToken(SYSTEM);
  private static final String REFUSED = "-ERR 'Authorization Violation'|EOF";

  @TempDir private Path folder;

  private Path write(String resolver, TokenKey... preloaded) throws IOException {
    String tokens =
        Stream.of(preloaded)
            .map(one -> one.name() + ": " + OPERATOR.accountToken(one, ""))
            .collect(Collectors.joining("\n"));
    return Files.writeString(
        folder.resolve("server.conf"),
        TestServers.LISTEN
            + """
        operator: %s
        authorization { timeout: 30 }
        resolver: %s
        resolver_preload { %s }
        """
                .formatted(OPERATOR_TOKEN, resolver, tokens));
  }

  private NatsServer start(String resolver, TokenKey... preloaded) throws IOException {
    return NatsServer.builder()
        .configFile(write(resolver, preloaded))
        .plugin("tcp", new TcpPlugin())
        .plugin("auth-basic", new BasicAuthPlugin())
        .plugin("auth-jwt", new JwtAuthPlugin())
        .build()
        .start();
  }

  private String directory(String type) {
    return "{ type: " + type + ", dir: '" + folder + "' }";
  }

  private static String login(NatsServer server, TokenKey account) throws IOException {
    try (RawClient client = USER.connect(server, account.userToken(USER, ""))) {
      return client.settle();
    }
  }

  private static String ask(NatsServer server, String subject, String body) throws IOException {
    try (RawClient admin = USER.connect(server, SYSTEM.userToken(USER, ""))) {
      admin.sendLines("SUB answer 1", "PUB $SYS.REQ." + subject + " answer " + body.length(), body);
      return admin.payloadOn("answer");
    }
  }

  @Test
  void shouldStartBesideADamagedFileAndMendItByAPush() throws IOException {
    Files.write(folder.resolve(ACCOUNT.name() + ".jwt"), new byte[] {-1, -2, 0});
    try (NatsServer server = start(directory("full"), SYSTEM)) {
      assertEquals(REFUSED, login(server, ACCOUNT));
      ask(server, "CLAIMS.UPDATE", OPERATOR.accountToken(ACCOUNT, ""));
      assertEquals("", login(server, ACCOUNT));
    }
  }

  @Test
  void shouldNotMultiplyTheRequestsOfServersThatStartWithIt() throws Exception {
    String pack = "$SYS.REQ.CLAIMS.PACK";
    int requests = 1000;
    try (NatsServer server = start(directory("full"), SYSTEM);
        InternalClient peers = server.client(SYSTEM.name())) {
      AtomicInteger own = new AtomicInteger();
      CountDownLatch answered = new CountDownLatch(requests);
      peers.subscribe(pack, null, request -> own.addAndGet(request.reply().equals("peer") ? 0 : 1));
      peers.subscribe(
          "peer",
          null,
          line -> {
            if (line.payloadLength() == 0) {
              answered.countDown();
            }
          });
      for (int i = 0; i < requests; i++) {
        peers.publish(Message.of(pack, "peer", null, new byte[32]));
      }
      answered.await();
      assertTrue(own.get() > 0 && own.get() < requests / 2, own + " requests");
    }
  }

  @Test
  void shouldNotAskAgainWhileAnAnswerArrives() throws Exception {
    String resolver = "{ type: full, interval: '200ms', dir: '" + folder + "' }";
    byte[] line = (ACCOUNT.name() + '|' + OPERATOR.accountToken(ACCOUNT, "")).getBytes(UTF_8);
    try (NatsServer server = start(resolver, SYSTEM);
        InternalClient peer = server.client(SYSTEM.name())) {
      BlockingQueue<String> replies = new LinkedBlockingQueue<>();
      peer.subscribe("$SYS.REQ.CLAIMS.PACK", null, request -> replies.add(request.reply()));
      String reply = replies.take();
      // A delayed test looks like a broken answer, so it may take several attempts.
      int intervals = 5;
      int lines = 0;
      for (int attempt = 0; lines < intervals * 20; attempt++) {
        assertTrue(attempt < 20, "it asks in each interval");
        replies.clear();
        for (lines = 0; replies.isEmpty() && lines < intervals * 20; lines++) {
          peer.publish(reply, line);
          Thread.sleep(10);
        }
      }
      assertEquals(reply, replies.take(), "it asks again when the answer breaks off");
    }
  }

  @Test
  void shouldFindAFileThatSomebodyCopiedIn() throws IOException {
    try (NatsServer server = start(directory("full"), SYSTEM)) {
      Files.writeString(
          folder.resolve(ACCOUNT.name() + ".jwt"), OPERATOR.accountToken(ACCOUNT, "") + '\n');
      assertEquals("", login(server, ACCOUNT));
    }
  }

  @Test
  void shouldTakeTheTokensThatAReloadBrings() throws Exception {
    try (NatsServer server = start(directory("full"), SYSTEM)) {
      write(directory("full"), SYSTEM, ACCOUNT);
      server.reload();
      while (!login(server, ACCOUNT).isEmpty()) {
        Thread.onSpinWait(); // the plugin writes the file after the reload
      }
    }
  }

  @Test
  void shouldUpdateACachedTokenThatNobodyHasUsedSinceTheStart() throws IOException {
    start(directory("cache"), SYSTEM, ACCOUNT).close();
    try (NatsServer server = start(directory("cache"), SYSTEM)) {
      String newer = OPERATOR.accountToken(ACCOUNT, ",\"tags\":[\"newer\"]");
      ask(server, "CLAIMS.UPDATE", newer);
      assertEquals(newer, Files.readString(folder.resolve(ACCOUNT.name() + ".jwt")));
    }
  }

  @Test
  void shouldAnswerAnUpdateThatItRefuses() throws IOException {
    try (NatsServer server = start("MEMORY", SYSTEM, ACCOUNT)) {
      assertEquals("", login(server, ACCOUNT));
      String answer =
          ask(
              server,
              "ACCOUNT." + ACCOUNT.name() + ".CLAIMS.UPDATE",
              TokenKey.operator().accountToken(ACCOUNT, ""));
      assertTrue(answer.contains("no trusted operator"), answer);
    }
  }

  @Test
  void shouldShowClaimsAndNoBearerToken() throws IOException {
    String bearer = ACCOUNT.userToken(USER, ",\"bearer_token\":true");
    try (LogLines log = LogLines.withTrace(folder);
        NatsServer server = start("MEMORY", SYSTEM, ACCOUNT);
        RawClient events = USER.connect(server, SYSTEM.userToken(USER, ""))) {
      String subject = "$SYS.ACCOUNT." + ACCOUNT.name() + ".DISCONNECT";
      events.sendLines("SUB " + subject + " 1");
      events.settle();
      try (RawClient client = USER.connect(server, bearer)) {
        assertEquals("", client.settle());
      }
      String told =
          events.payloadOn(subject)
              + ask(server, "SERVER.PING.VARZ", "")
              + ask(server, "SERVER.PING.CONNZ", "{\"auth\":true,\"state\":2}")
              + ask(server, "ACCOUNT." + ACCOUNT.name() + ".INFO", "");
      assertTrue(
          told.contains("\"decoded_jwt\":{") && told.contains("\"trusted_operators_claim\":[{"),
          told);
      assertFalse((told + log.lines()).contains(bearer.substring(bearer.lastIndexOf('.'))));
    }
  }

  @Test
  void shouldLogInAtAWebServerAndBoundItsAnswers() throws IOException {
    TokenKey padded = TokenKey.account();
    Map<String, String> pages =
        Map.of(
            "/" + ACCOUNT.name(),
            OPERATOR.accountToken(ACCOUNT, ""),
            "/" + padded.name(),
            OPERATOR.accountToken(padded, "") + " ".repeat(2 << 20));
    HttpServer web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    web.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean known =
                "Basic YTpi".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(known ? 200 : 403, 0);
            exchange
                .getResponseBody()
                .write(pages.getOrDefault(exchange.getRequestURI().getPath(), "").getBytes(UTF_8));
          }
        });
    web.start();
    try (NatsServer server =
        start("'URL(http://a:b@127.0.0.1:" + web.getAddress().getPort() + ")'")) {
      assertEquals("", login(server, ACCOUNT));
      assertEquals(REFUSED, login(server, padded));
    } finally {
      web.stop(0);
    }
  }

  @Test
  void shouldStopAskingForAnAddressThatNamesUnknownAccounts() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    byte[] token = OPERATOR.accountToken(ACCOUNT, "").getBytes(UTF_8);
    HttpServer web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    web.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String path = exchange.getRequestURI().getPath();
            asked.incrementAndGet();
            exchange.sendResponseHeaders(
                path.equals("/") || path.endsWith(ACCOUNT.name()) ? 200 : 404, 0);
            exchange.getResponseBody().write(token);
          }
        });
    web.start();
    String resolver = "'URL(http://127.0.0.1:" + web.getAddress().getPort() + ")'";
    try (NatsServer server = start(resolver + "\nfailed_login_rate_limit: 1")) {
      TokenKey stranger = TokenKey.account();
      int before;
      do {
        before = asked.get();
        assertEquals(REFUSED, login(server, stranger));
      } while (asked.get() > before);
      assertEquals("", login(server, ACCOUNT));
    } finally {
      web.stop(0);
    }
  }

  @Test
  void shouldKeepClientsInsideTheServerWhenADeletedAccountComesBack() throws IOException {
    try (NatsServer server = start(directory("full, allow_delete: true"), SYSTEM, ACCOUNT)) {
      assertEquals("", login(server, ACCOUNT));
      try (InternalClient stream = server.client(ACCOUNT.name())) {
        stream.subscribe("orders", null, message -> {});
        ask(
            server,
            "CLAIMS.DELETE",
            OPERATOR.token(OPERATOR.name(), "", "\"accounts\":[\"" + ACCOUNT.name() + "\"]"));
        assertEquals(REFUSED, login(server, ACCOUNT));
        ask(
            server,
            "CLAIMS.UPDATE",
            OPERATOR.accountToken(ACCOUNT, Instant.now().getEpochSecond() + 1, ""));
        assertEquals("", login(server, ACCOUNT));
        assertTrue(ask(server, "ACCOUNT." + ACCOUNT.name() + ".SUBSZ", "").contains("\"orders\""));
      }
    }
  }

  @Test
  void shouldRevokeAUserWhoConnectedBeforeAReloadOfThePlugin() throws IOException {
    try (NatsServer server = start(directory("full"), SYSTEM, ACCOUNT);
        RawClient client = USER.connect(server, ACCOUNT.userToken(USER, ""))) {
      assertEquals("", client.settle());
      server.reloadPlugin("auth-jwt", Duration.ofSeconds(5)).join();
      ask(
          server,
          "CLAIMS.UPDATE",
          OPERATOR.accountToken(ACCOUNT, ",\"revocations\":{\"*\":4000000000}"));
      assertTrue(client.rest().endsWith("-ERR 'User Authentication Revoked'"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"MEMORY", "full", "cache"})
  void shouldKeepARevocationThroughAnOlderPushAndReloads(String type) throws Exception {
    String update = "ACCOUNT." + ACCOUNT.name() + ".CLAIMS.UPDATE";
    try (LogLines log = new LogLines(folder);
        NatsServer server =
            start(type.equals("MEMORY") ? type : directory(type), SYSTEM, ACCOUNT)) {
      // Before the first login, and most likely in the second of the preloaded JWT.
      ask(server, update, OPERATOR.accountToken(ACCOUNT, ",\"revocations\":{\"*\":4000000000}"));
      assertEquals(REFUSED, login(server, ACCOUNT));
      assertEquals(type.equals("MEMORY"), log.contain("A restart undoes the push"));
      server.reload();
      String answer = ask(server, update, OPERATOR.accountToken(ACCOUNT, 1, ""));
      assertTrue(answer.contains("jwt is older than the stored jwt"), answer);
      assertEquals(REFUSED, login(server, ACCOUNT));
      server.reloadPlugin("auth-jwt", Duration.ofSeconds(5)).join();
      assertEquals(REFUSED, login(server, ACCOUNT));
    }
  }

  @Test
  void shouldNotCallALoginWrongWhileTheWebServerFails() throws IOException {
    AtomicInteger status = new AtomicInteger(200);
    HttpServer web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    web.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status.get(), -1);
          }
        });
    web.start();
    try (NatsServer server = start("'URL(http://127.0.0.1:" + web.getAddress().getPort() + ")'")) {
      status.set(503);
      assertEquals("EOF", login(server, ACCOUNT));
      status.set(404);
      assertEquals(REFUSED, login(server, ACCOUNT));
    } finally {
      web.stop(0);
    }
  }
}
