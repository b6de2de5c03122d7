package io.natrium.gateway.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The leaf cluster L is connected to this cluster and to EAST. {@link AudienceTest} has the frames
 * for nats-server.
 */
@Timeout(60)
@Tag("slow")
class LeafOriginTest {

  private static final String INFO =
      "INFO {'server_id':'E','server_name':'E','gateway':'EAST','gateway_iom':true,'go':'java17+natrium_origins'}";

  private static List<String> about(String word, ScriptedPeer peer) throws IOException {
    return peer.flush().stream().filter(frame -> frame.contains(word)).toList();
  }

  @Test
  void shouldNameOnlyAnOriginThatTheOtherClusterReaches() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      ScriptedPeer east = server.accept("EAST").send(INFO).send("LS+ L A $LDS.probe~RS+ A news");
      east.flush();
      server.leaf("L1", "L").send("LMSG news 1~l").flush();
      server.leaf("M1", "M").send("LMSG news 1~m").flush();
      assertEquals(List.of("LMSG L A news 0 1~l", "RMSG A news 1~m"), about("news", east));
    }
  }

  @Test
  void shouldReturnLoopProbesToTheirOriginButNoQueueGroups() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      ScriptedPeer leaf = server.leaf("L1", "L");
      leaf.flush();
      server.accept("EAST").send(INFO).send("LS+ L A $LDS.own~LS+ L A own q 1").flush();
      assertEquals(List.of("LS+ $LDS.own"), about("own", leaf));
    }
  }

  @Test
  void shouldTellQueueGroupsWithTheirOriginAndKeepMessagesFromIt() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      ScriptedPeer east = server.connect("gateways").send("CONNECT {'gateway':'EAST'}").send(INFO);
      east.flush();
      ScriptedPeer leaf = server.leaf("L1", "L").send("LS+ news~LS+ news q 2~LS- news q");
      leaf.flush();
      east.send("LMSG L A news 0 1~l~LMSG M A news 0 1~m");
      assertEquals(
          List.of("RS+ A news", "LS+ L A news q 1", "LS- L A news q"), about("news", east));
      assertEquals(List.of("LMSG news 1~m"), about("news", leaf));
    }
  }
}
