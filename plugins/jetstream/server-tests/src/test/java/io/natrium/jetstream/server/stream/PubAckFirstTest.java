package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A plain subscriber answers each message of a stream, at once and on the publisher's thread. */
@Timeout(120)
@Tag("slow")
class PubAckFirstTest {

  private static final int PUBLISHES = 500;

  @TempDir private Path directory;

  private EmbeddedServer start(String more) {
    return EmbeddedServer.start(
        "port: -1, jetstream { store_dir: '%s' }\n%s".formatted(directory, more),
        builder -> builder.plugin("jetstream", new JetStreamPlugin()));
  }

  private static String ask(RawClient client, String subject, String body) throws IOException {
    client.sendLines(
        "SUB inbox 1", "PUB " + subject + " inbox " + body.length(), body.replace('\'', '"'));
    return client.message().text();
  }

  private static void define(RawClient client, String how, String fields) throws IOException {
    String answer =
        ask(
            client,
            "$JS.API.STREAM." + how + ".S",
            "{'name':'S','subjects':['s.>']" + fields + '}');
    assertFalse(JsonObject.read(answer).has("error"), answer);
  }

  private static InternalClient serve(InternalClient service, String queue, String... replies) {
    service.subscribe(
        "s.>",
        queue,
        request -> {
          for (String reply : replies) {
            service.publish(request.reply(), reply.getBytes(UTF_8));
          }
        });
    return service;
  }

  private static void assertPubAcksComeFirst(RawClient client) throws IOException {
    client.subscribe("_INBOX.many.*", "2");
    for (int i = 0; i < PUBLISHES; i++) {
      client.sendLines("PUB s." + i % 7 + " _INBOX.many." + i + " 0", "");
    }
    Set<String> acknowledged = new HashSet<>();
    for (int i = 0; i < 2 * PUBLISHES; i++) {
      Frame answer = client.message();
      assertEquals(acknowledged.add(answer.subject()), answer.text().contains("\"seq\""));
    }
    assertEquals(PUBLISHES, acknowledged.size());
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "workers")
  void shouldSendThePubAckAndThenTheReply(String queue) throws IOException {
    try (EmbeddedServer server = start("");
        RawClient client = server.connect();
        InternalClient service = server.server().client()) {
      define(client, "CREATE", "");
      serve(service, queue, "");
      assertPubAcksComeFirst(client);
    }
    try (EmbeddedServer server = start("");
        RawClient client = server.connect();
        InternalClient service = server.server().client()) {
      serve(service, queue, "{\"error\":{\"code\":500}}");
      assertPubAcksComeFirst(client);
    }
  }

  @Test
  void shouldFollowNoAckAndKeepTheOrderOfReplies() throws IOException {
    try (EmbeddedServer server = start("");
        RawClient client = server.connect();
        InternalClient service = server.server().client()) {
      serve(service, null, "one", "two");
      define(client, "CREATE", ",'no_ack':true");
      client.sendLines("PUB s.a inbox 0", "");
      assertEquals(2, client.flush().size(), "nothing is held");

      define(client, "UPDATE", ",'max_msg_size':1");
      assertEquals(
          10054, JsonObject.read(ask(client, "s.a", "large")).object("error").number("err_code"));
      assertEquals(
          List.of("one", "two"), List.of(client.message().text(), client.message().text()));
    }
  }

  @Test
  void shouldPassAReplyOnIfNoPubAckComes() throws IOException {
    try (EmbeddedServer server = start("");
        RawClient client = server.connect();
        InternalClient service = server.server().client()) {
      define(client, "CREATE", ",'no_ack':true");
      service.subscribe("$JSC.PUBACK.s.>", null, none -> {});
      serve(service, null, "one", "two");
      client.sendLines("PUB s.a inbox 0", "");
      assertEquals(List.of(), client.flush());
      assertEquals(
          List.of("one", "two"), List.of(client.message().text(), client.message().text()));
    }
  }

  @Test
  void shouldGiveAnImporterThePubAck() throws IOException {
    String accounts =
        """
        accounts {
          A { jetstream: on, users: [{user: a, password: a}], exports: [{service: "s.>"}] }
          B { users: [{user: b, password: b}], imports: [{service: {account: A, subject: "s.>"}}] }
        }
        """;
    try (EmbeddedServer server = start(accounts);
        RawClient owner = RawClient.login(server.server(), "a", "a");
        RawClient client = RawClient.login(server.server(), "b", "b");
        InternalClient service = server.server().client("A")) {
      define(owner, "CREATE", "");
      serve(service, null, "seen");
      for (int i = 1; i <= 20; i++) {
        assertEquals(i, JsonObject.read(ask(client, "s.a", "")).number("seq"));
      }
    }
  }

  @Test
  void shouldDoSoWhereverPublisherLeaderAndSubscriberAre() throws IOException {
    try (ClusterUnderTest cluster =
        ClusterUnderTest.of(
            3,
            number -> "jetstream { store_dir: '%s' }".formatted(directory.resolve("s" + number)))) {
      for (int i = 0; i < 3; i++) {
        cluster.server(i).plugin("jetstream", JetStreamPlugin::new);
      }
      cluster.start().awaitHealthy();
      try (RawClient client = RawClient.greeted(cluster.server(0).server())) {
        define(client, "CREATE", ",'num_replicas':3");
      }
      for (int subscriber = 0; subscriber < 3; subscriber++) {
        try (InternalClient service = cluster.server(subscriber).server().client()) {
          String ready = "ready." + subscriber;
          serve(service, null, "").subscribe(ready, null, none -> {});
          for (int publisher = 0; publisher < 3; publisher++) {
            publishThrough(cluster.server(publisher).server(), ready);
          }
        }
      }
    }
  }

  private static void publishThrough(NatsServer server, String ready) throws IOException {
    try (InternalClient probe = server.client();
        RawClient client = RawClient.greeted(server)) {
      Await.until(
          "the interest has arrived",
          () -> probe.hasInterest(ready) && probe.hasInterest("$JSC.PUBACK.s.a"));
      ask(client, "$JS.API.STREAM.INFO.S", "");
      assertPubAcksComeFirst(client);
    }
  }
}
