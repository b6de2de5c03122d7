package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Whom a hub refuses, and what it tells the leaf nodes that it admits of each other. */
@Timeout(60)
@Tag("slow")
class HubRulesTest {

  private static final String LOGIN = "'user':'l','pass':'l','version':'2.15.3'";
  private static final String ACCOUNTS =
      """
      accounts { A {
        limits { max_leafnodes: 2, max_payload: 100, max_subscriptions: 2 }
        users: [
          { user: l, password: l, permissions: { publish: { deny: secret }, subscribe: { deny: secret } } }
          { user: c, password: c, allowed_connection_types: [STANDARD] }
        ]
      } }
      """;

  @RegisterExtension final Servers servers = new Servers();

  private static void assertEndsWith(String error, RawClient leaf) throws IOException {
    List<String> lines = leaf.untilEnd().stream().map(Frame::line).toList();
    assertTrue(
        lines.stream().anyMatch(line -> line.startsWith("-ERR '" + error)),
        () -> error + " is not in " + lines);
  }

  private static List<String> lines(RawClient leaf) throws IOException {
    return leaf.flush().stream().map(Frame::line).toList();
  }

  @Test
  void shouldRefuseWithTheErrorsOfNatsServer() throws IOException {
    EmbeddedServer hub =
        servers.start(
            ACCOUNTS.replace("max_leafnodes: 2,", "") + "cluster { name: H }",
            LISTEN + "min_version: \"2.10.0\"");
    String[][] cases = {
      {"PING", "Authorization Violation"},
      {"CONNECT {'user':'l','pass':'wrong'}~LS+ a", "Authorization Violation"},
      {"CONNECT {'user':'c','pass':'c'}", "Authorization Violation"},
      {"CONNECT {'lang':'go'}", "attempted to connect to leaf node port"},
      {"CONNECT {'gateway':'G'}", "Rejecting connection from gateway \"G\""},
      {"CONNECT {LOGIN,'cluster':'a b'}", "cluster name cannot contain spaces"},
      {"CONNECT {LOGIN,'cluster':'_'}", "cluster name is reserved"},
      {"CONNECT {LOGIN,'cluster':'H'}", "remote leafnode has same cluster name"},
      {"CONNECT {'user':'l','pass':'l','version':'2.9.0'}", "connection rejected since minimum"},
      {"CONNECT {LOGIN}~LS+ secret", "Permissions Violation for Subscription to \"secret\""},
      {"CONNECT {LOGIN}~LMSG secret 0~", "Permissions Violation for Publish to \"secret\""},
      {"CONNECT {LOGIN}~LMSG a 101", "Maximum Payload Violation"}
    };
    for (String[] one : cases) {
      RawClient leaf = servers.rawLeaf(hub);
      leaf.send((one[0] + '~').replace("LOGIN", LOGIN).replace('\'', '"').replace("~", "\r\n"));
      assertEndsWith(one[1], leaf);
    }
  }

  @Test
  void shouldTakeWhatServersAddToAMessageOfTheFullSize() throws IOException {
    EmbeddedServer hub = servers.start("max_payload: 100", LISTEN);
    RawClient client = servers.client(hub);
    client.subscribe("a", "1");
    client.flush();
    String answer = "%-150s".formatted("{\"type\":\"io.nats.jetstream.api.v1.");
    RawClient leaf = servers.rawLeaf(hub, "'headers':true");
    leaf.send("HMSG a 18 118\r\nNATS/1.0\r\nA: b\r\n\r\n" + "x".repeat(100) + "\r\n");
    leaf.send("LMSG a 150\r\n" + answer + "\r\n");
    leaf.flush();
    assertEquals(2, client.flush().size());

    for (String frame :
        List.of("LMSG a 101\r\n" + "x".repeat(101), "LMSG a 151", "HMSG a 51 151")) {
      RawClient other = servers.rawLeaf(hub, "'headers':true");
      other.send(frame + "\r\n");
      assertEndsWith("Maximum Payload Violation", other);
    }
    assertEquals(List.of(), client.flush());
  }

  @Test
  void shouldPublishTracesOnlyWhereTheLeafNodeMayPublish() throws IOException {
    EmbeddedServer hub = servers.start(ACCOUNTS, LISTEN);
    try (RawClient client = hub.open()) {
      client.frame();
      client.send("CONNECT {\"user\":\"c\",\"pass\":\"c\",\"verbose\":false}\r\n");
      client.subscribe("secret", "1");
      client.subscribe("public", "2");
      client.flush();
      RawClient leaf = servers.rawLeaf(hub, LOGIN + ",'headers':true");
      for (String destination : List.of("secret", "public")) {
        leaf.send("HMSG a 37 37\r\nNATS/1.0\r\nNats-Trace-Dest: " + destination + "\r\n\r\n\r\n");
      }
      assertTrue(client.message().line().startsWith("MSG public "));
    }
  }

  @Test
  void shouldUseAWayBackOfAnAcceptedHubOnlyWithoutOtherSubscribers() throws IOException {
    EmbeddedServer server = servers.start("", LISTEN);
    RawClient client = servers.client(server);
    RawClient hub = servers.rawLeaf(server, "'is_hub':true");
    hub.send("LMSG work _GR_.aaaaaa.bbbbbb.answer 0\r\n\r\n");
    hub.flush();
    client.send("SUB answer 1\r\nPUB answer 0\r\n\r\n");
    assertEquals(List.of("MSG answer 1 0"), lines(client));
  }

  @Test
  void shouldShowServicesTheSubjectThatADeliveryWasSentTo() throws Exception {
    EmbeddedServer hub = servers.start("", LISTEN);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    InternalClient inside = servers.keep(hub.server().client());
    RawClient leaf = servers.rawLeaf(hub, "");
    for (String subject : List.of("$SYS.echo", "plain")) {
      inside.subscribe(subject, null, message -> seen.add(message.subject()));
      leaf.send("LMSG " + subject + " $JS.ACK.S.C.1.1.1.1.0@stored 0\r\n\r\n");
      assertEquals(subject.equals("plain") ? "stored" : subject, seen.take());
    }
  }

  @Test
  void shouldKeepTheLinesThatItPassesOnShort() throws IOException {
    EmbeddedServer hub = servers.start("", LISTEN);
    RawClient leaf = servers.rawLeaf(hub, "");
    String name = "n".repeat(20_000);
    leaf.send("LS+ @ @ 1\r\nLMSG @ @ 0\r\n\r\n".replace("@", name));
    assertEquals(
        List.of("-ERR 'Invalid Subscription'", "-ERR 'Invalid Publish Subject'"), lines(leaf));
  }

  @Test
  void shouldTreatTheFirstMessageOnAnInboxLikeAnyOther() throws IOException {
    EmbeddedServer hub = servers.start("", LISTEN);
    RawClient leaf = servers.rawLeaf(hub, "'deny_pub':['_INBOX.no']");
    leaf.send("LS+ _INBOX.*\r\n");
    leaf.flush();
    RawClient client = servers.client(hub);
    client.send("PUB _INBOX.no 0\r\n\r\nPUB _INBOX.yes back 0\r\n\r\n");
    client.flush();
    assertEquals(List.of("LMSG _INBOX.yes back 0"), lines(leaf));
    String delivery = "LMSG _INBOX.new $JS.ACK.S.C.1.1.1.1.0@stored 0";
    RawClient other = servers.rawLeaf(hub, "");
    other.send(delivery + "\r\n\r\n");
    other.flush();
    assertEquals(List.of(delivery), lines(leaf));
  }

  @Test
  void shouldCloseAConnectionThatSaysNothing() throws IOException {
    assertEndsWith(
        "Authentication Timeout", servers.rawLeaf(servers.start("", LISTEN.replace("30", "0.05"))));
  }

  @Test
  void shouldHoldTheLimitsOfTheAccount() throws IOException {
    EmbeddedServer hub = servers.start(ACCOUNTS, LISTEN);
    servers.rawLeaf(hub, LOGIN);
    RawClient second = servers.rawLeaf(hub, LOGIN);
    RawClient third = servers.rawLeaf(hub);
    third.send("CONNECT {\"user\":\"l\",\"pass\":\"l\"}\r\n");
    assertEndsWith("maximum account active connections exceeded", third);
    second.send("LS+ a\r\nLS+ b q 1\r\nLS+ b q 2\r\nLS+ c\r\n");
    assertEquals(List.of("-ERR 'maximum subscriptions exceeded'"), lines(second));
  }

  @Test
  void shouldReplaceTheConnectionOfAServerThatComesAgain() throws IOException {
    EmbeddedServer hub = servers.start("", LISTEN);
    RawClient former = servers.rawLeaf(hub, "'name':'site','remote_account':'A'");
    RawClient otherAccount = servers.rawLeaf(hub, "'name':'site','remote_account':'B'");
    servers.rawLeaf(hub, "'name':'site','remote_account':'A'");
    assertEndsWith("Duplicate Remote LeafNode Connection", former);
    otherAccount.flush();
  }

  @Test
  void shouldNoticeThatItsOwnProbeReturns() throws IOException {
    RawClient leaf = servers.rawLeaf(servers.start("", LISTEN));
    leaf.send("CONNECT {}\r\n");
    leaf.send(
        lines(leaf).stream().filter(line -> line.contains("$LDS.")).findFirst().orElseThrow()
            + "\r\n");
    assertEndsWith("Loop detected for leafnode account=\"$G\"", leaf);
  }

  @Test
  void shouldTellEachLeafNodeTheInterestOfOtherClustersOnly() throws IOException {
    EmbeddedServer hub = servers.start("", LISTEN);
    RawClient east = servers.rawLeaf(hub, "'cluster':'EAST'");
    RawClient alsoEast = servers.rawLeaf(hub, "'cluster':'EAST'");
    RawClient alone = servers.rawLeaf(hub, "");
    RawClient isolated = servers.rawLeaf(hub, "'isolate':true");
    east.send("LS+ work q 2\r\nLS+ work q 3\r\n");
    assertEquals(List.of(), lines(east));
    alone.send("LS+ work q 1\r\n");
    assertEquals(List.of("LS+ work q 2", "LS+ work q 3"), lines(alone));
    alsoEast.send("LMSG work | q 0\r\n\r\n".repeat(20));
    assertEquals(List.of("LS+ work q 1"), lines(alsoEast));
    assertEquals(20, lines(alone).size());
    assertEquals(List.of(), lines(isolated));
    east.close();

    assertEquals("LS- work q", alone.frame().line());
  }

  @Test
  void shouldKeepMessagesOfLeafNodesFromAnIsolatedOne() throws IOException {
    EmbeddedServer hub = servers.start("", LISTEN);
    RawClient sender = servers.rawLeaf(hub, "");
    RawClient open = servers.rawLeaf(hub, "'cluster':'EAST'");
    RawClient isolated = servers.rawLeaf(hub, "'isolate':true");
    for (RawClient leaf : List.of(isolated, open)) {
      leaf.send("LS+ news\r\nLS+ work q 1\r\n");
      leaf.flush();
    }
    sender.send("LMSG news 0\r\n\r\n".repeat(100) + "LMSG work | q 0\r\n\r\n".repeat(20));
    sender.flush();

    assertEquals(120, lines(open).stream().filter(line -> line.startsWith("LMSG")).count());
    assertEquals(List.of(), lines(isolated));
  }

  @Test
  void shouldCloseALeafNodeWhosePermissionsChange() throws IOException {
    EmbeddedServer hub = servers.start(ACCOUNTS, LISTEN);
    RawClient leaf = servers.rawLeaf(hub, LOGIN);
    servers.reload(hub, ACCOUNTS.replace("limits {", "mappings { old: new }, limits {"), LISTEN);
    assertEquals(List.of("LS+ old"), lines(leaf));
    servers.reload(hub, ACCOUNTS.replace("secret", "other"), LISTEN);
    leaf.untilEnd();
  }

  @Test
  void shouldTakeAConnectUpToMaxConnectLine() throws IOException {
    EmbeddedServer hub = servers.start("max_connect_line: 100000\n", LISTEN);
    assertEquals(List.of(), lines(servers.rawLeaf(hub, "'pass':'" + "x".repeat(80_000) + "'")));
  }

  @Test
  void shouldKeepALeafNodeUntilItLosesAPermission() throws IOException {
    String allowing = ACCOUNTS.replace("deny: secret", "allow: [%1$s]");
    EmbeddedServer hub = servers.start(allowing.formatted("a.b"), LISTEN);
    RawClient leaf = servers.rawLeaf(hub, LOGIN);
    servers.reload(hub, allowing.formatted("'a.*', c"), LISTEN);
    assertEquals(List.of(), lines(leaf));
    servers.reload(hub, allowing.formatted("c"), LISTEN);
    leaf.untilEnd();
  }

  @Test
  void shouldTakeAReloadThatNamesThePortsInUse() throws IOException {
    String ports =
        """
        port: %d
        cluster { name: c, listen: '127.0.0.1:%d' }
        websocket { listen: '127.0.0.1:%d', no_tls: true }
        """;
    EmbeddedServer hub = servers.start(ports.formatted(-1, -1, -1), LISTEN);
    RawClient leaf = servers.rawLeaf(hub, "");
    String named =
        ports.formatted(hub.port(), Servers.port(hub, "cluster"), Servers.port(hub, "websocket"));
    servers.reload(
        hub, named, LISTEN.replace("-1", String.valueOf(Servers.port(hub, "leafnodes"))));
    servers.reload(hub, ports.formatted(-1, -1, -1), LISTEN);
    assertEquals(List.of(), lines(leaf));
  }
}
