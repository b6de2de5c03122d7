package io.natrium.gateway.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A route brings a message for a queue group that has no member here any more. */
@Timeout(60)
@Tag("slow")
class QueueFallbackTest {

  private static List<String> messages(ScriptedPeer peer) throws IOException {
    return peer.flush().stream().filter(frame -> frame.startsWith("RMSG A ")).toList();
  }

  @Test
  void shouldPassItOnUnlessSomebodyWouldGetItTwice() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      ScriptedPeer route = server.route("R1").send("RS+ A work q 1");
      String request = "RMSG A work + back q 0~";
      assertEquals(List.of(request), messages(route.send(request)));
      assertEquals(List.of(), messages(route.send("RS+ A work").send(request)));
      server.client().send("SUB work q 1").flush();
      assertEquals(List.of(), messages(route.send("RS- A work").send(request)));
    }
  }
}
