package io.natrium.gateway.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a server says on both ends of a gateway, as recorded from nats-server 2.15.4. */
@Timeout(120)
@Tag("slow")
class GatewayTranscriptTest {

  private static final Set<String> OF_THE_BUILD = Set.of("go", "git_commit");
  private static final Set<String> OF_THE_RUN =
      Set.of("server_id", "name", "port", "gateway_url", "gateway_urls");

  @Test
  void shouldGreetAsNatsServerDoes() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      ScriptedPeer outbound = server.to("EAST");
      List<String> frames =
          List.of(server.dial("gateways").frame(), outbound.frame(), outbound.frame());
      SurroundedServer.compare(
          "gateway-greetings.txt", frames.stream().map(GatewayTranscriptTest::comparable).toList());
    }
  }

  private static String comparable(String frame) {
    String[] parts = frame.split(" ", 2);
    Map<String, Object> fields = new TreeMap<>(JsonObject.read(parts[1]).members());
    fields
        .entrySet()
        .removeIf(
            field ->
                OF_THE_BUILD.contains(field.getKey())
                    || field.getValue().equals("")
                    || field.getValue().equals(false));
    fields.replaceAll((name, value) -> OF_THE_RUN.contains(name) ? "*" : value);
    return parts[0] + ' ' + fields;
  }

  @Test
  void shouldCarryTrafficAsNatsServerDoes() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      Map<String, ScriptedPeer> peers =
          new TreeMap<>(
              Map.of(
                  "client",
                  server.client(),
                  "route",
                  server.route("PEER"),
                  "from-east",
                  server.from("EAST"),
                  "to-east",
                  server.to("EAST"),
                  "to-west",
                  server.to("WEST")));
      for (ScriptedPeer peer : peers.values()) {
        peer.flush();
      }
      Map<String, String> prefixes =
          Map.of("{own}", prefix("HOME", server.id()), "{east}", prefix("EAST", "EAST"));
      List<String> said = new ArrayList<>();
      for (String line : SurroundedServer.golden("gateway-traffic.txt")) {
        String[] step = line.split(" ", 3);
        if (!step[1].equals("<")) {
          said.add(line);
        }
        if (step[1].equals(">")) {
          said.addAll(play(peers, step[0], step[2], prefixes));
        }
      }
      SurroundedServer.compare("gateway-traffic.txt", said);
    }
  }

  @Test
  void shouldTakeAReplyToTheServerThatItsPrefixNames() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      ScriptedPeer route = server.route("PEER");
      route.flush();
      String reply = "RMSG A " + prefix("HOME", "PEER") + ".t.unknown 2~hi";
      server.from("EAST").send(reply).flush();
      assertTrue(route.flush().contains(reply));
    }
  }

  @Test
  void shouldReplyToWhoeverHasUsedAReplySubjectLast() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      ScriptedPeer toEast = server.to("EAST");
      ScriptedPeer fromEast = server.from("EAST");
      ScriptedPeer responder = server.client();
      toEast.flush();
      responder.send("SUB t.ask 1").flush();
      for (String requester : List.of("FIRST", "SECOND")) {
        String reply = prefix("EAST", requester) + ".t.inbox";
        fromEast.send("RMSG A t.ask " + reply + " 0~").flush();
        responder.send("PUB t.inbox 2~hi").flush();
        assertTrue(toEast.flush().contains("RMSG A " + reply + " 2~hi"), requester);
        long asked = System.nanoTime();
        Await.until(
            "the coarse clock of subscriptions has moved",
            () -> System.nanoTime() - asked > 70_000_000);
      }

      assertTrue(
          responder.send("SUB t.inbox 2~PUB t.inbox 2~hi").flush().contains("MSG t.inbox 2 2~hi"));
    }
  }

  private static String prefix(String cluster, String server) {
    return "_GR_.%.6s.%.6s".formatted(AccountHash.of(cluster), AccountHash.of(server));
  }

  private static List<String> play(
      Map<String, ScriptedPeer> peers, String sender, String frame, Map<String, String> prefixes)
      throws IOException {
    String sent = frame;
    for (Map.Entry<String, String> prefix : prefixes.entrySet()) {
      sent = sent.replace(prefix.getKey(), prefix.getValue());
    }
    List<String> own = peers.get(sender).send(sent).flush();
    List<String> said = new ArrayList<>();
    for (Map.Entry<String, ScriptedPeer> peer : peers.entrySet()) {
      List<String> frames = peer.getKey().equals(sender) ? own : peer.getValue().flush();
      frames.stream()
          .filter(each -> each.matches("[^{]*[ .]t\\..*"))
          .forEach(each -> said.add(peer.getKey() + " < " + each));
    }
    prefixes.forEach((name, prefix) -> said.replaceAll(line -> line.replace(prefix, name)));
    return said;
  }

  @Test
  void shouldSwitchAnAccountAroundItsInterest() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      server.client().send("SUB t.a 1").flush();
      ScriptedPeer inbound = server.from("EAST");
      List<String> said = new ArrayList<>();
      while (said.size() < 3) {
        String frame = inbound.frame();
        if (frame.contains("QQ==") || frame.contains(" t.")) {
          said.add(frame.replaceAll("\\{.*(\"gateway_cmd\":\\d).*", "$1"));
        }
      }
      SurroundedServer.compare("gateway-switch.txt", said);
    }
  }

  @Test
  void shouldCloseAGatewayForEachOperationOutOfOrder() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      for (String early :
          List.of(
              "RS+ A t",
              "RMSG A t 0~",
              "INFO {'gateway':'EAST'}",
              "PONG",
              "CONNECT {'lang':'go'}")) {
        assertCloses(server.connect("gateways"), early);
      }
      for (String wrong :
          List.of("RS+ A t", "RS- A t", "A+ A", "A- A", "CONNECT {'gateway':'EAST'}", "PUB t 0~")) {
        assertCloses(server.from("EAST"), wrong);
      }
      assertCloses(server.to("EAST"), "RMSG A t 0~");
      assertCloses(server.accept("WEST"), "INFO {'gateway':'EAST','gateway_iom':true}");
    }
  }

  private static void assertCloses(ScriptedPeer peer, String frame) throws IOException {
    assertFalse(peer.send(frame + "~PING").untilEnd().contains("PONG"), frame);
  }
}
