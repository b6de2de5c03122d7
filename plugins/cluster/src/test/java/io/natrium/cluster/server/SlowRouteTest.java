package io.natrium.cluster.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.link.WriteRule;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.transport.Outbound;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.ManualChannel;
import io.natrium.testkit.Pace;
import io.natrium.testkit.RawClient;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server at the other end of a route that does not take in time what is sent to it. */
@Timeout(60)
@Tag("slow")
class SlowRouteTest {

  private static final String BLOCK = "x".repeat(16 * 1024);
  private static final int COUNT = 1536;
  private static final int STEP = 16;
  private static final String LATE = "Slow Consumer Detected: WriteDeadline of %s exceeded with ";

  @TempDir private Path folder;

  private static EmbeddedServer start(String deadline, String options) {
    return EmbeddedServer.start(
        "port: -1\nno_system_account: true\nwrite_deadline: \""
            + deadline
            + "\"\ncluster { listen: \"127.0.0.1:-1\", authorization { timeout: 30 } }\n"
            + options,
        builder -> builder.plugin("cluster", new ClusterPlugin()));
  }

  /** Opens a route whose other end is subscribed to {@code flood}. */
  private static Socket subscribe(EmbeddedServer server, int receiveBuffer) throws IOException {
    Socket route = new Socket();
    route.setReceiveBufferSize(receiveBuffer);
    URI cluster = URI.create(server.server().ports().of("cluster").get(0));
    route.connect(new InetSocketAddress(cluster.getHost(), cluster.getPort()));
    String hello =
        "CONNECT {\"cluster\":\"C\"}\r\nINFO {\"server_id\":\"NOTHER\"}\r\n"
            + "RS+ $G flood\r\nPING\r\n";
    route.getOutputStream().write(hello.getBytes(US_ASCII));
    Await.until("the interest is here", () -> server.subscriptions() == 1);
    return route;
  }

  private static Socket flood(EmbeddedServer server) throws IOException {
    Socket route = subscribe(server, 4096);
    try (RawClient publisher = server.connect()) {
      for (int i = 0; i < COUNT; i++) {
        publisher.publish("flood", BLOCK);
      }
      assertEquals(List.of(), publisher.flush());
    }
    return route;
  }

  @Test
  void shouldCloseARouteThatTakesNothingUntilTheWriteDeadline() throws IOException {
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server = start("300ms", "");
        Socket route = flood(server)) {
      Await.until("the route and its interest are gone", () -> server.subscriptions() == 0);
      log.await(LATE.formatted("300ms"));
      Await.until("its memory is back", () -> server.statistics().outboundMemory() == 0);
      assertTrue(read(route.getInputStream(), Long.MAX_VALUE) < (long) COUNT * BLOCK.length());
    }
  }

  @Test
  void shouldCallOnlySubjectsBehindARouteWithABacklogCongested() throws IOException {
    try (EmbeddedServer server = start("1m", "");
        Socket route = subscribe(server, 1 << 16);
        InternalClient client = server.server().client();
        MessagePublisher sender = client.publisher()) {
      byte[] flood = "flood".getBytes(US_ASCII);
      assertFalse(sender.isCongested(flood));
      for (int i = 0; i < COUNT; i++) {
        client.publish("flood", BLOCK.getBytes(US_ASCII));
      }
      assertTrue(sender.isCongested(flood));
      assertFalse(sender.isCongested("other".getBytes(US_ASCII)));

      client.subscribe(">", null, message -> {});
      assertTrue(sender.isCongested(flood), "a wildcard only listens in");
      Subscription local = client.subscribe("flood", null, message -> {});
      assertFalse(sender.isCongested(flood), "a local reader does not wait for the route");
      client.unsubscribe(local);

      expectMessages(new DataInputStream(new BufferedInputStream(route.getInputStream())), COUNT);
      Await.until("the backlog is gone", () -> !sender.isCongested(flood));
    }
  }

  /** The route reads from the start, so that a slow publisher cannot make it take nothing. */
  @Test
  void shouldSendEveryByteToARouteThatTakesAPartUntilTheWriteDeadline() throws IOException {
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server = start("2s", "");
        Socket route = subscribe(server, 1 << 18);
        RawClient publisher = server.connect()) {
      DataInputStream from = new DataInputStream(new BufferedInputStream(route.getInputStream()));
      Pace pace = new Pace();
      int sent = 0;
      int taken = 0;
      while (!log.contain(LATE.formatted("2s"))) {
        for (int i = 0; i < 8 * STEP && sent - taken < COUNT; i++, sent++) {
          publisher.publish("flood", BLOCK);
        }
        expectMessages(from, STEP);
        taken += STEP;
        pace.awaitTimeOf((long) taken * BLOCK.length());
      }
      expectMessages(from, sent - taken);
      assertEquals(1, server.subscriptions());
    }
  }

  private static void expectMessages(DataInputStream from, int count) throws IOException {
    byte[] payload = new byte[BLOCK.length() + 2];
    for (int taken = 0; taken < count; ) {
      StringBuilder line = new StringBuilder();
      for (byte next = from.readByte(); next != '\n'; next = from.readByte()) {
        line.append((char) next);
      }
      if (line.toString().startsWith("RMSG $G flood ")) {
        from.readFully(payload);
        assertEquals(BLOCK + "\r\n", new String(payload, US_ASCII));
        taken++;
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"'', false", "write_timeout: close, true"})
  void shouldCloseARouteThatTakesNothingAfterAPart(String options, boolean closes)
      throws IOException {
    CompletableFuture<PluginContext> context = new CompletableFuture<>();
    ServerPlugin plugin = context::complete;
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server =
            EmbeddedServer.start(
                "port: -1\nwrite_deadline: '1s'\n" + options,
                builder -> builder.plugin("routes", plugin))) {
      ManualChannel channel = new ManualChannel();
      LinkSpec spec =
          new LinkSpec(LinkRole.ROUTE, (account, headers) -> new byte[0], WriteRule.SERVER);
      LinkPort route = context.join().links().open(spec, channel);
      route.wire().write(new byte[100], 0, 100);
      route.outbound().gather(new ByteBuffer[Outbound.MAX_BUFFERS]);
      route.outbound().written(1);

      channel.runScheduled();
      log.await(LATE.formatted("1s"));
      assertEquals(closes, channel.isClosed());

      channel.runScheduled();
      assertTrue(channel.isClosed(), "it has taken nothing until the next deadline");
      route.ended();
    }
  }

  @Test
  void shouldCloseARouteThatTakesAPartWhereTheConfigurationSaysSo() throws IOException {
    try (EmbeddedServer server = start("300ms", "write_timeout: close\n");
        Socket route = flood(server)) {
      while (server.subscriptions() > 0) {
        read(route.getInputStream(), 1);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
      }
    }
  }

  /** Reads so many bytes at least, or up to the end. */
  private static long read(InputStream from, long least) throws IOException {
    byte[] into = new byte[16 * 1024];
    long read = 0;
    int count = 0;
    try {
      while (read < least && count >= 0) {
        count = from.read(into);
        read += Math.max(0, count);
      }
    } catch (SocketException reset) { // an end too
      return read;
    }
    return read;
  }
}
