package io.natrium.gateway.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Damaged frames on the ports for routes and gateways, before and after the handshake. */
@Timeout(600)
@Tag("slow")
class LinkFuzzTest {

  private static final List<String> FRAMES =
      List.of(
          "RS+ A t.* q 3",
          "RS- A t.*",
          "LS+ L A t.>",
          "RMSG A t.a + r q 2~hi",
          "HMSG A t.a 12 14~NATS/1.0~~hi",
          "LMSG L A t.a | q 0 2~hi",
          "RMSG A _GR_.aaaaaa.bbbbbb.t _GR_.aaaaaa.bbbbbb.r 0~",
          "RMSG A t.a $JS.ACK.s.c.1.2.3.4.5@t.b 0~",
          "RMSG A t.a _R_.a.b.c.T 0~",
          "PING",
          "PONG",
          "A- A",
          "CONNECT {'gateway':'EAST'}");

  @Test
  void shouldGoOnServingClients() throws IOException {
    attack(1, 200);
  }

  @Test
  @Tag("long")
  void shouldGoOnServingClientsForLong() throws IOException {
    attack(2, 10_000);
  }

  private static void attack(long seed, int connections) throws IOException {
    Random random = new Random(seed);
    try (SurroundedServer server = new SurroundedServer()) {
      ScriptedPeer client = server.client().send("SUB t.a q 1~SUB alive 2");
      for (int i = 0; i < connections; i++) {
        try (ScriptedPeer peer =
            switch (i % 6) {
              case 0 -> server.connect("route");
              case 1 -> server.connect("gateways");
              case 2, 3 -> server.from("EAST");
              default -> server.route("R" + i);
            }) {
          peer.send(damaged(random)).endOutput().untilEnd();
        }
      }
      assertTrue(client.send("PUB alive 0~").flush().contains("MSG alive 2 0~"));
    }
  }

  private static String damaged(Random random) {
    StringBuilder text = new StringBuilder();
    random.ints(6, 0, FRAMES.size()).forEach(index -> text.append(FRAMES.get(index)).append('~'));
    for (int left = random.nextInt(4); left > 0; left--) {
      int at = random.nextInt(text.length());
      text.replace(at, at + random.nextInt(3), String.valueOf((char) (' ' + random.nextInt(96))));
    }
    return text.toString();
  }
}
