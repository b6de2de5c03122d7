package io.natrium.gateway.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.gateway.GatewayPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clusters with different JetStream domains, and streams of the same names. */
@Timeout(120)
@Tag("slow")
class DomainsTest {
  private static final String PULL = "CONSUMER.MSG.NEXT.JOBS.work";

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  @TempDir private Path folder;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private EmbeddedServer start(String name, String gateways, String more) {
    String config =
        "port: -1, server_name: %s, gateway { name: %s, listen: '127.0.0.1:-1', authorization { timeout: 30 }, gateways: [%s] }\n";
    EmbeddedServer server =
        EmbeddedServer.start(
            config.formatted(name, name, gateways) + more,
            builder ->
                builder
                    .plugin("gateway", new GatewayPlugin())
                    .pluginWhenConfigured("jetstream", new JetStreamPlugin()));
    open.push(server);
    return server;
  }

  private String domain(String name) {
    return "jetstream { domain: '%s', store_dir: '%s', raft_heartbeat: '300ms' }"
        .formatted(name, folder.resolve("store" + name));
  }

  private static String url(EmbeddedServer server) {
    return server.server().ports().of("gateway").get(0);
  }

  private static String to(EmbeddedServer server) {
    return "{name: %s, url: '%s'}".formatted(server.server().identity().name(), url(server));
  }

  private static void awaitLinks(EmbeddedServer one, EmbeddedServer other) {
    one.awaitLinkTo(other);
    other.awaitLinkTo(one);
  }

  private static boolean reaches(EmbeddedServer server, String subject) {
    try (InternalClient client = server.server().client()) {
      return client.hasInterest(subject);
    }
  }

  private static Frame ask(EmbeddedServer server, String subject, String body) {
    Await.until("somebody takes " + subject, () -> reaches(server, subject));
    try (RawClient client = server.connect()) {
      String inbox = "_INBOX." + UUID.randomUUID();
      client.subscribe(inbox, "1");
      client.send(
          "PUB %s %s %d\r\n%s\r\n"
              .formatted(subject, inbox, body.length(), body.replace('\'', '"')));
      return client.message();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void tell(EmbeddedServer server, String subject) throws IOException {
    try (RawClient client = server.connect()) {
      client.publish(subject, "");
      client.flush();
    }
  }

  private static void create(EmbeddedServer server, String subject, String body) {
    Await.until(
        subject,
        () -> !JsonObject.read(ask(server, "$JS.API." + subject, body).text()).has("error"));
  }

  private static long count(EmbeddedServer server, String api, String stream) {
    return JsonObject.read(ask(server, api + "STREAM.INFO." + stream, "").text())
        .object("state")
        .number("messages");
  }

  private static void fill(EmbeddedServer server, String subject) {
    create(
        server,
        "STREAM.CREATE.JOBS",
        "{'name':'JOBS','retention':'workqueue','subjects':['" + subject + "']}");
    create(
        server,
        "CONSUMER.CREATE.JOBS.work",
        "{'stream_name':'JOBS','config':{'durable_name':'work','ack_policy':'explicit'}}");
    create(
        server,
        "STREAM.CREATE.B",
        "{'name':'B','allow_direct':true,'subjects':['$KV.B.>','$O.B.>']}");
    List.of("1", "2", "3").forEach(job -> ask(server, subject, subject + job));
  }

  @Test
  void shouldKeepStreamsApartAndReachThemByTheirDomain() throws Exception {
    EmbeddedServer west = start("west", "", domain("west"));
    EmbeddedServer east = start("east", to(west), domain("east"));
    fill(west, "w");
    fill(east, "e");
    awaitLinks(east, west);

    Frame local = ask(east, "$JS.API." + PULL, "1");
    assertEquals("e1", local.text());
    Frame first = ask(east, "$JS.west.API." + PULL, "1");
    assertEquals("w1", first.text());
    tell(east, "$JS.ACK.JOBS.work.1.1.1.1.2");
    ask(east, local.reply(), "+ACK");
    assertEquals("e2", ask(east, "$JS.API." + PULL, "1").text());
    ask(east, ask(east, "$JS.west.API." + PULL, "1").reply(), "+ACK");
    assertEquals(2, count(east, "$JS.west.API.", "JOBS"));
    assertEquals(2, count(west, "$JS.east.API.", "JOBS"));

    ask(east, "$JS.west.API.$KV.B.key", "there");
    ask(east, "$KV.B.key", "here");
    ask(east, "$O.B.M.name", "here");
    assertTrue(ask(east, "$JS.west.API.DIRECT.GET.B.$KV.B.key", "").text().endsWith("there"));
    assertEquals(1, count(east, "$JS.west.API.", "B"));
    assertEquals(2, count(east, "$JS.API.", "B"));
    assertFalse(reaches(east, "$JS.west.API.DIRECT.GET.MISSING"));
    assertFalse(reaches(east, "$JS.north.API.INFO"));

    east.close();
    EmbeddedServer again = start("east", to(west), domain("east"));
    awaitLinks(again, west);
    ask(again, first.reply(), "+ACK");
    assertEquals(1, count(again, "$JS.west.API.", "JOBS"));
    Await.until("east has its jobs", () -> count(again, "$JS.API.", "JOBS") == 2);
  }

  @Test
  void shouldHoldEveryOtherReplyFromAGatewayBehindThePubAck() throws Exception {
    EmbeddedServer west = start("west", "", domain("west"));
    EmbeddedServer east = start("east", to(west), domain("east"));
    awaitLinks(east, west);
    try (InternalClient service = west.server().client();
        RawClient client = east.connect()) {
      // Another server of that cluster would answer past the leader, as this one does.
      service.subscribe("$JSC.PUBACK.other", null, none -> {});
      service.subscribe(
          "other",
          null,
          request ->
              List.of("", "{\"stream\":\"S\",\"seq\":1}")
                  .forEach(reply -> service.publish(request.reply(), reply.getBytes(UTF_8))));
      Await.until("the interest has arrived", () -> reaches(east, "other"));
      client.sendLines("SUB _INBOX.1 1", "PUB other _INBOX.1 0", "");
      assertTrue(client.message().text().contains("seq"));
      assertEquals("", client.message().text());
    }
  }

  @Test
  void shouldKeepPermissionsWorkingWhenAnotherDomainHasTheName() throws Exception {
    String users =
        """

        no_auth_user: admin
        authorization { users: [{user: admin, password: secret}, {user: worker, password: secret,
          permissions: {publish: ['$JS.API.>', '$JS.ACK.JOBS.work.>']}}] }
        """;
    EmbeddedServer west = start("west", "", domain("west") + users);
    EmbeddedServer east = start("east", to(west), domain("east"));
    fill(west, "w");
    awaitLinks(east, west);

    Frame foreign = ask(east, "$JS.west.API." + PULL, "1");
    assertTrue(foreign.reply().startsWith("$JS.ACK.JOBS."), foreign.reply());
    ask(east, foreign.reply(), "+ACK");
    try (RawClient worker = RawClient.login(west.server(), "worker", "secret")) {
      worker.subscribe("inbox", "1");
      worker.send("PUB $JS.API." + PULL + " inbox 0\r\n\r\n");
      worker.send("PUB " + worker.message().reply() + " inbox 0\r\n\r\n");
      assertEquals("", worker.message().text());
    }
    assertEquals(1, count(west, "$JS.API.", "JOBS"));

    // A job of west is still in flight when east gets one with the same names and numbers.
    Frame held = ask(east, "$JS.west.API." + PULL, "1");
    fill(east, "e");
    awaitLinks(east, west);
    ask(east, "$JS.API." + PULL, "1");
    ask(east, "$JS.API." + PULL, "1");
    Frame twin = ask(east, "$JS.API." + PULL, "1");
    tell(east, held.reply());
    ask(east, twin.reply(), "+WPI");
    assertEquals(3, count(east, "$JS.API.", "JOBS"));

    List.of("4", "5").forEach(job -> ask(west, "w", "w" + job));
    List.of("4", "5").forEach(job -> ask(east, "e", "e" + job));
    ask(east, "$JS.API." + PULL, "1");
    try (RawClient worker = RawClient.login(west.server(), "worker", "secret")) {
      worker.subscribe("inbox", "1");
      worker.send("PUB $JS.API." + PULL + " inbox 0\r\n\r\n");
      worker.send("PUB " + worker.message().reply() + " inbox 4\r\n+NXT\r\n");
      Frame next = worker.message();
      assertEquals("w5", next.text());
      ask(east, next.reply(), "+ACK");
    }
    assertEquals(0, count(west, "$JS.API.", "JOBS"));
    assertEquals("e5", ask(west, "$JS.east.API." + PULL, "1").text());
    assertEquals(5, count(west, "$JS.east.API.", "JOBS"));

    east.close();
    ask(west, "w", "w6");
    assertTrue(ask(west, "$JS.API." + PULL, "1").reply().startsWith("$JS.ACK.JOBS.work.0"));
  }

  @Test
  @Tag("long")
  void shouldServeClustersWithoutADomainAndWithoutJetStream() {
    EmbeddedServer west = start("west", "", domain("west"));
    EmbeddedServer unnamed = start("unnamed", to(west), domain(""));
    EmbeddedServer guest = start("guest", to(west), "");
    fill(west, "w");
    awaitLinks(unnamed, west);
    awaitLinks(guest, west);

    assertFalse(reaches(unnamed, "$JS.API." + PULL));
    ask(guest, ask(guest, "$JS.west.API." + PULL, "1").reply(), "+ACK");
    assertEquals(2, count(guest, "$JS.west.API.", "JOBS"));
    ask(guest, "$JS.west.API.$KV.B.key", "value");
    create(
        unnamed,
        "STREAM.CREATE.COPY",
        "{'name':'COPY','mirror':{'name':'B','external':{'api':'$JS.west.API'}}}");
    Await.until("the mirror has the value", () -> count(unnamed, "$JS.API.", "COPY") == 1);
  }

  private static ScriptedPeer enter(EmbeddedServer server, String domain) throws IOException {
    URI url = URI.create(url(server));
    ScriptedPeer peer = new ScriptedPeer(new Socket(url.getHost(), url.getPort()));
    peer.send(
        "CONNECT {'gateway':'east'}~INFO {'gateway':'east','natrium_domains':['" + domain + "']}");
    return peer;
  }

  @Test
  void shouldDropWhatAnotherDomainDoesNotFilterAndRefuseAnInvalidName() throws Exception {
    EmbeddedServer west = start("west", "", domain("west"));
    try (LogLines log = new LogLines(folder);
        ScriptedPeer peer = enter(west, "a.>")) {
      peer.untilEnd();
      log.await("INFO names invalid JetStream domains");
    }
    try (ScriptedPeer peer = enter(west, "east");
        RawClient client = west.connect()) {
      fill(west, "w");
      for (String subject : List.of("$JS.API.>", "$JS.FC.>", "$JS.ACK.>", "*.B.>", "$MQTT.>")) {
        client.subscribe(subject, subject);
      }
      client.flush();
      String ofLeaf = "$JS.ACK.LEAF.work.1.1.1.1.0";
      for (String subject :
          List.of(
              "$JS.API." + PULL, "$KV.B.key", "$O.B.M.name", "$MQTT.qos2.in.device.1", ofLeaf)) {
        peer.send("RMSG $G " + subject + " 0~");
      }
      assertEquals(ofLeaf, client.message().subject());
    }
  }
}
