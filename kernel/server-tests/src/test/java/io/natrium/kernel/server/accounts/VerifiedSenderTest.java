package io.natrium.kernel.server.accounts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code verified_sender} on one server. The case safety_verified_sender has links and protocols.
 */
@Tag("slow")
class VerifiedSenderTest {

  private static final String ACCOUNTS =
      """
      max_payload: 1000, no_auth_user: guest
      accounts { SHOP {
        users: [{user: ann, password: ann}, {user: guest, password: guest}]
        mappings: {"into.>": "orders.>", "orders.old": "elsewhere"}
      } }
      """;
  private static final String RULE = "verified_sender: [{account: SHOP, subjects: \"orders.>\"}]";
  private static final String FORGED = "NATS/1.0\r\nNatrium-Sender: boss\r\n\r\n";
  private static final String OF_SHOP = "Natrium-Sender-Account: SHOP\r\n\r\n";
  private static final String OF_ANN = "NATS/1.0\r\nNatrium-Sender: ann\r\n" + OF_SHOP;

  private final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
  private final List<String> intercepted = new CopyOnWriteArrayList<>();
  @TempDir Path folder;
  private NatsServer server;
  private RawClient ann;

  private final class Forging implements ServerPlugin {
    @Override
    public void start(PluginContext context) {
      context
          .interceptors()
          .register(
              new InterceptorSpec("SHOP", "*.held", 0, Duration.ofSeconds(30), false, false),
              message -> {
                intercepted.add(HeaderBlock.of(message));
                return CompletableFuture.completedStage(
                    new Interception.Replace(forged(message.subject())));
              });
    }

    @Override
    public void stop() {}
  }

  /** Names a user by what follows "as:" in the token, or else by the token. */
  private static final class ByToken implements Authenticator {
    @Override
    public boolean required() {
      return true;
    }

    @Override
    public CompletionStage<AuthDecision> decide(AuthRequest request) {
      String token = request.credentials().token();
      return CompletableFuture.completedStage(
          token.isEmpty()
              ? new AuthDecision.Abstain()
              : new AuthDecision.Admit(new Grant("SHOP", token.replace("as:", ""))));
    }
  }

  private static Message forged(String subject) {
    return Message.of(subject, null, FORGED.getBytes(UTF_8), new byte[0]);
  }

  private Path configure(String rule) throws IOException {
    return Files.writeString(folder.resolve("server.conf"), TestServers.LISTEN + ACCOUNTS + rule);
  }

  @BeforeEach
  void start() throws IOException {
    server =
        TestServers.withPlugins(NatsServer.builder())
            .configFile(configure(RULE))
            .plugin("forging", new Forging())
            .authenticator(new ByToken())
            .build()
            .start();
    for (String subject : List.of("orders.>", "other.>", "elsewhere")) {
      server.client("SHOP").subscribe(subject, null, message -> received.add(message.copy()));
    }
    ann = connect("\"user\":\"ann\",\"pass\":\"ann\"");
  }

  @AfterEach
  void stop() throws IOException {
    ann.close();
    server.close();
  }

  private RawClient connect(String login) throws IOException {
    RawClient client = RawClient.greeted(server);
    client.sendLines("CONNECT {\"verbose\":false,\"headers\":true," + login + "}");
    client.flush();
    return client;
  }

  private static String publish(String subject, String block) {
    return "HPUB "
        + subject
        + ' '
        + block.length()
        + ' '
        + block.length()
        + "\r\n"
        + block
        + "\r\n";
  }

  private String nextHeaders() throws InterruptedException {
    return HeaderBlock.of(Objects.requireNonNull(received.poll(30, TimeUnit.SECONDS)));
  }

  @ParameterizedTest
  @CsvSource({
    "orders.new, true",
    "into.new, true",
    "orders.old, true",
    "orders.held, true",
    "other.new, false",
    "other.held, false"
  })
  void shouldGiveTheTrueSenderOrNone(String subject, boolean isCovered) throws Exception {
    ann.send(publish(subject, FORGED) + "PUB " + subject + " 0\r\n\r\n");
    List<String> expected = Collections.nCopies(2, isCovered ? OF_ANN : "");
    assertEquals(expected, List.of(nextHeaders(), nextHeaders()));
    assertEquals(subject.endsWith("held") ? expected : List.of(), intercepted);
  }

  @Test
  void shouldCheckEachMessageOfARepeatedLine() throws Exception {
    String harmless = FORGED.replace("Natrium", "Another");
    ann.send(publish("other.new", harmless).repeat(20) + publish("other.new", FORGED).repeat(20));
    for (int i = 0; i < 40; i++) {
      assertEquals(i < 20 ? harmless : "", nextHeaders());
    }
  }

  @Test
  void shouldKeepTheOrderAndTheContentOfAFlood() throws Exception {
    Random random = new Random(1);
    List<String> expected = new ArrayList<>();
    StringBuilder flood = new StringBuilder("SUB *.flood 1\r\n");
    for (int i = 0; i < 3000; i++) {
      String payload = i + "x".repeat(random.nextInt(3) * 300);
      boolean isCovered = random.nextInt(5) > 0;
      flood.append(
          "PUB %s.flood %d\r\n%s\r\n"
              .formatted(isCovered ? "orders" : "other", payload.length(), payload));
      expected.add((isCovered ? OF_ANN : "") + payload);
    }
    ann.send(flood.toString());
    for (String each : expected) {
      assertEquals(each, ann.message().text());
      Message inside = received.take();
      assertEquals(each, HeaderBlock.of(inside) + new String(inside.payload(), UTF_8));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      "name":"anonymous"                          |
      "user":"guest","pass":"guest"               | guest
      "auth_token":"s3cret"                       |
      "auth_token":"as:bob","user":"boss"         | bob
      "auth_token":"as:CN=Jos\\u00e9 100%"        | CN=Jos%C3%A9 100%25
      "auth_token":"as: a\\r\\nb "                | %20a%0D%0Ab%20
      """)
  void shouldNameOnlyAProvenUserAndNoSecret(String login, String name) throws Exception {
    try (RawClient client = connect(login)) {
      client.send(publish("orders.new", FORGED));
      assertEquals(
          "NATS/1.0\r\n" + (name == null ? "" : "Natrium-Sender: " + name + "\r\n") + OF_SHOP,
          nextHeaders());
    }
  }

  @Test
  void shouldRemoveTheSenderThatEmbeddingCodeClaims() throws Exception {
    server.client("SHOP").publish(forged("orders.new"));
    assertEquals("", nextHeaders());
  }

  @Test
  void shouldRefuseWhatCannotCarryItsSender() throws Exception {
    int room = 1000 - OF_ANN.length();
    ann.publish("orders.new", "x".repeat(room + 1));
    assertTrue(ann.line().contains("exceeds max_payload"));
    for (String block :
        List.of(
            "x",
            "NATS/1.0\r\nA: b",
            "NATS/1.0\r\n\r\nA: b\r\n\r\n",
            "NATS/1.0\r\nA: b\n\n\r\n\r\n",
            "NATS/1.0\r\nA\r\n\r\n")) {
      ann.send(publish("orders.new", block));
      assertTrue(ann.line().contains("malformed"), block);
    }
    ann.publish("other.a\rNatrium-Sender:boss", "");
    assertEquals("-ERR 'Invalid Publish Subject'", ann.line()); // a pedantic client is only told so
    assertTrue(ann.line().contains("no line end"));
    ann.publish("$MQTT.qos2.in.device.1", "");
    assertTrue(ann.line().contains("reserves the subjects"));
    ann.publish("orders.new", "x".repeat(room));
    assertEquals(room, received.take().payloadLength());
  }

  @Test
  void shouldFollowReloadsOnAnOpenConnection() throws Exception {
    for (String rule : List.of("", RULE, RULE.replace("orders", "other"), "", RULE)) {
      configure(rule);
      server.reload();
      ann.send(publish("orders.new", FORGED).repeat(5));
      for (int i = 0; i < 5; i++) {
        assertEquals(rule.isEmpty() ? FORGED : rule.equals(RULE) ? OF_ANN : "", nextHeaders());
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      [{account: SHOP}]                           | needs subjects
      [{subjects: "a..b"}]                        | not a valid subject
      ["orders.>"]                                | is a block
      [{subjects: a, trusted: b}]                 | trusted
      [{subjects: a, trusted_leaf_users: [""]}]   | needs a user
      [{subjects: a}], no_header_support: true    | needs headers
      """)
  void shouldKeepItsRulesIfAReloadHasWrongOnes(String value, String error) throws Exception {
    configure("verified_sender: " + value);
    String said = assertThrows(ReloadException.class, server::reload).getMessage();
    assertTrue(said.contains(error), said);
    ann.send(publish("orders.new", FORGED));
    assertEquals(OF_ANN, nextHeaders());
  }
}
