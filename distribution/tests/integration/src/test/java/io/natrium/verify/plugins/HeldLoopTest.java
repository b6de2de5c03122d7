package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerState;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.tcp.TcpPlugin;
import io.natrium.tcp.netty.LoopOptions;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Code of a plugin that never returns to the loop that called it. */
@Timeout(60)
@Tag("slow")
class HeldLoopTest {

  private static final String CONNECT = "{\"verbose\":false}";

  private final Endless endless = new Endless();
  private final List<RawClient> clients = new ArrayList<>();

  /** An inline interceptor with an endless loop, until the test is over. */
  private static final class Endless implements ServerPlugin {

    private final AtomicInteger entered = new AtomicInteger();
    private volatile boolean over;

    @Override
    public void start(PluginContext context) {
      context
          .interceptors()
          .register(
              new InterceptorSpec("$G", "endless", 1, Duration.ofSeconds(90), true, true),
              message -> {
                entered.incrementAndGet();
                while (!over) {
                  Thread.onSpinWait();
                }
                return CompletableFuture.completedStage(new Interception.Pass());
              });
    }
  }

  @AfterEach
  void letGo() throws IOException {
    endless.over = true;
    for (RawClient client : clients) {
      client.close();
    }
  }

  private NatsServer start(int loops) {
    return NatsServer.builder()
        .configText("listen: \"127.0.0.1:-1\"")
        .plugin("tcp", new TcpPlugin(new LoopOptions(loops, true)))
        .plugin("endless", endless)
        .build()
        .start();
  }

  private RawClient connect(NatsServer server) throws IOException {
    int port = URI.create(server.ports().nats().get(0)).getPort();
    RawClient client = RawClient.open(InetAddress.getLoopbackAddress(), port, 0);
    clients.add(client);
    client.handshake(CONNECT);
    return client;
  }

  /** One client on each loop. Two clients share a loop where the other loop is slow to start. */
  private List<RawClient> connectToEach(NatsServer server, int loops) throws Exception {
    Map<Thread, RawClient> byLoop = new HashMap<>();
    BlockingQueue<Thread> callers = new LinkedBlockingQueue<>();
    try (InternalClient inside = server.client()) {
      inside.subscribe("loop", null, message -> callers.add(Thread.currentThread()));
      while (byLoop.size() < loops) {
        RawClient client = connect(server);
        client.publish("loop", "");
        byLoop.put(callers.take(), client);
      }
    }
    return List.copyOf(byLoop.values());
  }

  private void hold(RawClient client, int loops) throws IOException {
    client.publish("endless", "");
    Await.until("the loop is held", () -> endless.entered.get() == loops);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldServeNewClientsAndEndWhileEveryLoopIsHeld(int loops) throws Exception {
    NatsServer server = start(loops);
    List<RawClient> first = connectToEach(server, loops);
    for (int i = 0; i < loops; i++) {
      hold(first.get(i), i + 1);
    }
    for (int i = 0; i < 4; i++) {
      RawClient late = connect(server);
      late.subscribe("news", "1");
      late.publish("news", "new");
      assertEquals("new", late.message().text());
    }
    assertTimeoutPreemptively(Duration.ofSeconds(20), server::close);
    assertEquals(ServerState.CLOSED, server.state());
  }

  @Test
  void shouldLetOthersInWhenTheAuthenticatorThatHoldsALoopAsksForNothing() throws Exception {
    CountDownLatch entered = new CountDownLatch(1);
    Authenticator stuck =
        new ScriptedAuthenticator(
            0,
            false,
            request -> {
              while (request.credentials().user().equals("stuck") && !endless.over) {
                entered.countDown();
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
              }
              return new AuthDecision.Abstain();
            });
    try (NatsServer server =
        NatsServer.builder()
            .configText("listen: \"127.0.0.1:-1\", plugin_restarts: 0")
            .plugin("tcp", new TcpPlugin(new LoopOptions(1, true)))
            .plugin("stuck", context -> context.auth().register(stuck))
            .build()
            .start()) {
      int port = URI.create(server.ports().nats().get(0)).getPort();
      RawClient holding = RawClient.open(InetAddress.getLoopbackAddress(), port, 0);
      clients.add(holding);
      holding.send("CONNECT {\"verbose\":false,\"user\":\"stuck\"}\r\n");
      entered.await();
      Await.until(
          "the plugin is out of service",
          () -> server.plugins().stream().anyMatch(one -> one.state() == PluginState.FAILED));
      assertDoesNotThrow(() -> connect(server));
      endless.over = true;
    }
  }

  @Test
  void shouldServeNewClientsInsideTheJvmWhileTheirLoopIsHeld() throws Exception {
    try (NatsServer server = start(1);
        var connection = server.connect()) {
      RawClient holding = new RawClient(connection);
      holding.send("CONNECT {\"verbose\":false}\r\nPUB endless 0\r\n\r\n");
      Await.until("the loop is held", () -> endless.entered.get() == 1);
      try (var late = server.connect()) {
        RawClient wire = new RawClient(late);
        assertTrue(wire.line().startsWith("INFO "));
        wire.send("CONNECT {\"verbose\":false}\r\nPING\r\n");
        assertEquals("PONG", wire.line());
      }
    }
  }
}
