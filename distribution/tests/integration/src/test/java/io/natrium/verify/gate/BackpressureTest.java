package io.natrium.verify.gate;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.Backpressure;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Overdraft;
import io.natrium.spi.session.PublishResult;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a sink that is behind reaches the publishers, whatever their protocol. */
@Timeout(60)
@Tag("slow")
class BackpressureTest {

  private final WordProtocol protocol = new WordProtocol();
  private final Sinks sinks = new Sinks();
  private final EmbeddedServer server =
      EmbeddedServer.start(
          "port: -1", builder -> builder.plugin("words", protocol).plugin("sinks", sinks));

  /** Is always behind on {@code slow}, drops on {@code full}, and observes {@code watched}. */
  private static final class Sinks implements ServerPlugin {

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private volatile Overdraft overdraft;

    @Override
    public void start(PluginContext context) {
      Backpressure backpressure = context.sessions().backpressure();
      InternalClient client = context.sessions().internal("$G", "sinks");
      overdraft = backpressure.overdraft("$G");
      client.subscribe(
          "slow", null, message -> seen.add(overdraft.borrow(100, false) ? "lent" : "not lent"));
      client.subscribe("next", null, message -> seen.add("next"));
      client.subscribe(
          "full",
          null,
          new MessageSink() {
            @Override
            public void onMessage(Message message) {
              backpressure.dropped("no room");
            }

            @Override
            public String stream() {
              return "FULL";
            }
          });
      client.subscribe(
          "watched",
          null,
          new MessageSink() {
            @Override
            public void onMessage(Message message) {
              seen.add("watched");
            }

            @Override
            public boolean isObserver() {
              return true;
            }
          });
    }
  }

  /** A peer of the plugin's protocol that is logged in. */
  private final class Peer implements AutoCloseable {

    private final Socket socket = new Socket(InetAddress.getLoopbackAddress(), protocol.port());
    private final BufferedReader lines =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));

    Peer() throws IOException {
      assertEquals("in", ask("in any any"));
    }

    void send(String line) throws IOException {
      socket.getOutputStream().write((line + "\n").getBytes(US_ASCII));
    }

    String ask(String line) throws IOException {
      send(line);
      return lines.readLine();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void shouldReadOtherPeersWhileOneWaitsAndThatOneAfterTheRepayment() throws Exception {
    try (Peer waiting = new Peer();
        Peer other = new Peer()) {
      assertEquals("DELIVERED", waiting.ask("pub slow"));
      Await.until("the sink has borrowed", () -> !sinks.seen.isEmpty());
      waiting.send("pub next");
      assertEquals("NO_INTEREST", other.ask("pub watched"));
      assertEquals(List.of("lent", "watched"), sinks.seen);

      sinks.overdraft.repay();
      Await.until("the peer is read again", () -> sinks.seen.contains("next"));
    }
  }

  @Test
  void shouldReadAPeerAgainIfTheSinkNeverRepays() throws Exception {
    try (Peer waiting = new Peer()) {
      assertEquals("DELIVERED", waiting.ask("pub slow"));
      assertEquals("DELIVERED", waiting.ask("pub next"));
    }
  }

  @Test
  void shouldKeepWhatAClientPublishesJustBeforeItClosesWhileItWaits() throws Exception {
    try (RawClient client = server.connect()) {
      client.publish("slow", "");
      Await.until("the sink has borrowed", () -> !sinks.seen.isEmpty());
      for (int i = 0; i < 100; i++) {
        client.publish("next", "x".repeat(100));
      }
    }
    Await.until("all has arrived", () -> sinks.seen.size() == 101);
  }

  @Test
  void shouldLendNothingForAPublisherThatCannotWait() {
    try (InternalClient inside = server.server().client("$G")) {
      inside.publish("slow", new byte[0]);
      assertEquals(List.of("not lent"), sinks.seen);
    }
  }

  @Test
  void shouldRefuseOnlyThePublishThatASinkHasDropped() throws Exception {
    try (Peer peer = new Peer()) {
      assertEquals("DELIVERED", peer.ask("pub next\npub full\npub next"));
      assertEquals("OVER_QUOTA", peer.lines.readLine());
      assertEquals("DELIVERED", peer.lines.readLine());
    }
  }

  @Test
  void shouldNotTakeAnObserverForAReceiver() throws Exception {
    try (InternalClient inside = server.server().client("$G");
        RawClient client = server.open()) {
      assertFalse(inside.hasInterest("watched"));
      assertEquals(PublishResult.NO_INTEREST, inside.publish("watched", new byte[0]));

      client.handshake("{\"verbose\":false,\"headers\":true,\"no_responders\":true}");
      client.sendLines("SUB inbox 1", "PUB watched inbox 0", "");
      assertTrue(new String(client.message().body(), UTF_8).startsWith("NATS/1.0 503"));
      assertEquals(List.of("watched", "watched"), sinks.seen);
    }
  }
}
