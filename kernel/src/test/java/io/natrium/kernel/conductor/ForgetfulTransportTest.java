package io.natrium.kernel.conductor;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.spi.Registration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TlsInfo;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A transport that is unloaded and never says that its channels are gone. */
class ForgetfulTransportTest {

  private static final PeerInfo PEER = new PeerInfo("tcp", "127.0.0.1", 4711, Map.of());

  /** Sends nothing, closes nothing, and ends its loop when it stops. */
  private static final class Forgetful
      implements ServerPlugin, TransportProvider, Listener, StreamChannel, IoLoop {

    private final boolean loopEndsEarly;
    private ScheduledExecutorService thread;
    private Thread loop;
    private Function<PeerInfo, StreamHandler> accept;

    Forgetful(boolean loopEndsEarly) {
      this.loopEndsEarly = loopEndsEarly;
    }

    @Override
    public void start(PluginContext context) throws Exception {
      thread = context.executors().pool("loop", 1);
      loop = thread.submit(Thread::currentThread).get();
      context.transports().register(this);
    }

    StreamHandler connect() throws Exception {
      return thread
          .submit(
              () -> {
                StreamHandler handler = accept.apply(PEER);
                handler.onOpen(this);
                byte[] said = "CONNECT {\"verbose\":false}\r\nSUB a 1\r\n".getBytes(US_ASCII);
                handler.onBytes(said, 0, said.length);
                return handler;
              })
          .get();
    }

    @Override
    public String scheme() {
      return "tcp";
    }

    @Override
    public Listener listen(ListenSpec spec, Function<PeerInfo, StreamHandler> handlers) {
      accept = handlers;
      return this;
    }

    @Override
    public CompletionStage<StreamChannel> dial(DialSpec spec, StreamHandler handler) {
      return CompletableFuture.failedStage(new IOException("dials nobody"));
    }

    @Override
    public SocketAddress boundAddress() {
      return new InetSocketAddress("127.0.0.1", 4222);
    }

    @Override
    public CompletionStage<Void> stopAccepting() {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public PeerInfo peer() {
      return PEER;
    }

    @Override
    public IoLoop loop() {
      return this;
    }

    @Override
    public void requestFlush() {
      // never sends
    }

    @Override
    public void pauseReads() {
      // reads nothing by itself
    }

    @Override
    public void resumeReads() {
      // reads nothing by itself
    }

    @Override
    public CompletionStage<TlsInfo> startTls(TlsOptions tls, boolean asClient, byte[] received) {
      return CompletableFuture.failedStage(new IOException("no TLS"));
    }

    @Override
    public Optional<TlsInfo> tls() {
      return Optional.empty();
    }

    @Override
    public void close(boolean flushFirst) {
      // forgets it
    }

    @Override
    public boolean inLoop() {
      return Thread.currentThread() == loop;
    }

    @Override
    public void execute(Runnable task) {
      thread.execute(task);
    }

    @Override
    public Registration schedule(Runnable task, long delay, TimeUnit unit) {
      ScheduledFuture<?> timer = thread.schedule(task, delay, unit);
      return () -> timer.cancel(false);
    }

    void endLoopEarly() {
      if (loopEndsEarly) {
        thread.shutdownNow();
      }
    }
  }

  private static void unloadWithPeers(Forgetful transport, boolean reload) throws Exception {
    try (NatsServer server = NatsServer.builder().plugin("forgetful", transport).build().start();
        InternalClient publisher = server.client()) {

      long subscriptions = server.statistics().subscriptions();
      long memory = server.statistics().outboundMemory();
      StreamHandler first = transport.connect();
      assertNotNull(transport.connect());
      assertEquals(PublishResult.DELIVERED, publisher.publish("a", new byte[100_000]));
      assertEquals(2, server.connections());
      assertTrue(server.statistics().outboundMemory() > memory);
      transport.endLoopEarly();

      PluginResult gone =
          (reload
                  ? server.reloadPlugin("forgetful", Duration.ZERO)
                  : server.unloadPlugin("forgetful", Duration.ZERO))
              .join();

      assertEquals(PluginResult.Outcome.DONE, gone.outcome(), gone.reason());
      assertEquals(0, server.connections());
      assertEquals(subscriptions, server.statistics().subscriptions());
      assertEquals(memory, server.statistics().outboundMemory());
      assertEquals(PublishResult.NO_INTEREST, publisher.publish("a", new byte[1]));
      first.onClosed(CloseCause.LOCAL); // it remembers after all
      assertEquals(0, server.connections());
      assertEquals(memory, server.statistics().outboundMemory());
      if (!reload) {
        assertNull(transport.accept.apply(PEER), "its listener is still open and lets nobody in");
      }
    }
  }

  @Test
  void shouldLoseItsSessionsWhenItIsUnloaded() throws Exception {
    unloadWithPeers(new Forgetful(false), false);
  }

  @Test
  void shouldLoseItsSessionsWhenItIsReloaded() throws Exception {
    unloadWithPeers(new Forgetful(false), true);
  }

  @Test
  void shouldLoseItsSessionsWhenItsLoopHasEndedBefore() throws Exception {
    unloadWithPeers(new Forgetful(true), false);
  }
}
