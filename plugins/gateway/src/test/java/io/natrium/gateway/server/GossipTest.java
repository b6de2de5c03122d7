package io.natrium.gateway.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a server tells its own cluster about the others. */
@Timeout(60)
@Tag("slow")
class GossipTest {

  @Test
  void shouldNotRepeatTheClustersWhenAnotherServerComesOrGoes() throws IOException {
    try (SurroundedServer home = new SurroundedServer()) {
      home.to("EAST").flush();
      ScriptedPeer leaving = home.route("N1");
      assertEquals("EAST", nextCluster(leaving));
      ScriptedPeer staying = home.route("N2");
      assertEquals("EAST", nextCluster(staying));

      leaving.endOutput().untilEnd();
      assertEquals("EAST", nextCluster(home.route("N3")));
      home.to("WEST").flush();
      assertEquals("WEST", nextCluster(staying));
    }
  }

  private static String nextCluster(ScriptedPeer route) throws IOException {
    String frame = route.frame();
    while (!frame.contains("\"gateway_cmd\"")) {
      frame = route.frame();
    }
    return JsonObject.read(frame.substring("INFO ".length())).text("gateway");
  }
}
