package io.natrium.kernel.server.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.ServerState;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.kernel.options.TimingOptions;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LameDuckTest {

  private static final int CLIENTS = 10;
  private static final Duration DURATION = Duration.ofMillis(2600);
  private static final Duration GRACE = Duration.ofMillis(100);

  @Test
  void shouldTellItsClientsAndCloseThemOneByOne() throws Exception {
    try (EmbeddedServer server = EmbeddedServer.start("", b -> b.options(options()))) {
      List<Task<Long>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        RawClient client = server.open();
        client.handshake("{\"protocol\":1}");
        clients.add(Task.of(() -> endOf(client)));
      }
      server.server().lameDuck();
      List<Long> ends = new ArrayList<>();
      for (Task<Long> client : clients) {
        ends.add(client.join());
      }
      ends.sort(null);
      long spread = ends.get(CLIENTS - 1) - ends.get(0);
      // Nine pauses of at least half an interval of 250 ms, less what the readers may be late.
      assertTrue(spread > TimeUnit.MILLISECONDS.toNanos(500), "closed within ns: " + spread);
      server.server().awaitClosed();
      Await.until("it is closed", () -> server.server().state() == ServerState.CLOSED);
      assertEquals(0, server.statistics().connections());
    }
  }

  private static long endOf(RawClient client) throws IOException {
    try (client) {
      List<Frame> told = client.untilEnd();
      assertTrue(told.stream().allMatch(frame -> frame.line().startsWith("INFO ")));
      assertTrue(isLameDuck(told.get(told.size() - 1)));
      return System.nanoTime();
    }
  }

  @Test
  void shouldServeThoseThatAreThereAndRefuseNewOnes() throws Exception {
    try (EmbeddedServer server =
            EmbeddedServer.start("", b -> b.options(options(Duration.ofSeconds(60))));
        RawClient client = server.open()) {
      client.handshake("{\"protocol\":1}");
      server.server().lameDuck();
      awaitLameDuck(client);
      client.subscribe("still", "1");
      client.publish("still", "served");
      assertEquals("served", client.message().text());
      assertThrows(IOException.class, server::connect);
    }
  }

  @Test
  void shouldTellAClientThatIsStillConnectingAfterItsFirstPong() throws Exception {
    try (EmbeddedServer server =
            EmbeddedServer.start("", b -> b.options(options(Duration.ofSeconds(60))));
        RawClient connecting = server.open();
        RawClient connected = server.open()) {
      connecting.frame();
      connecting.send("CONNECT {\"protocol\":1,\"verbose\":true}\r\n");
      assertEquals("+OK", connecting.frame().line());
      connected.handshake("{\"protocol\":1}");
      server.server().lameDuck();
      awaitLameDuck(connected);
      connecting.send("PING\r\n");
      assertEquals("PONG", connecting.frame().line());
      assertTrue(isLameDuck(connecting.frame()));
    }
  }

  private static void awaitLameDuck(RawClient client) throws IOException {
    Frame told = client.frame();
    while (!isLameDuck(told)) {
      told = client.frame();
    }
  }

  private static boolean isLameDuck(Frame frame) {
    return frame.line().contains("\"ldm\":true");
  }

  private static ServerOptions options() {
    return options(GRACE);
  }

  private static ServerOptions options(Duration grace) {
    ServerOptions defaults = ServerOptions.defaults();
    TimingOptions timing = defaults.timing().withLameDuck(grace.plus(DURATION).minus(GRACE), grace);
    return defaults
        .withTiming(timing)
        .withListener(defaults.listener().withHost("127.0.0.1").withPort(-1));
  }
}
