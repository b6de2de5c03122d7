package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.kernel.session.PluginSession;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.CloseNotice;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.ReadTarget;
import io.natrium.spi.transport.ReadThrottle;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TlsInfo;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands between a transport and the handler of a third party's protocol. It sets the context class
 * loader, and blames the plugin for what the handler throws. Owner: the loop of the channel.
 */
final class GuardedPeer implements StreamHandler, ReadTarget {

  private static final Logger LOG = LoggerFactory.getLogger(GuardedPeer.class);

  private final StartScope scope;
  private final ContextLoader loader;
  private final StreamHandler handler;
  private UnaryOperator<PeerInfo> marking = UnaryOperator.identity();
  private Channel channel;
  private PluginSession session;
  private ReadTarget readTarget;
  private boolean isWarned;

  GuardedPeer(StartScope scope, StreamHandler handler) {
    this.scope = scope;
    this.loader = scope.loader();
    this.handler = handler;
  }

  /** Asks the plugin for the handler of a peer; null refuses the peer. */
  static StreamHandler accept(
      StartScope scope, Function<PeerInfo, StreamHandler> accept, PeerInfo peer) {
    StreamHandler handler;
    try {
      handler = scope.loader().call(() -> accept.apply(peer));
    } catch (RuntimeException | Error e) {
      report(scope, peer, e);
      return null;
    }
    return handler == null || KernelServices.isOwn(handler.getClass())
        ? handler
        : new GuardedPeer(scope, handler);
  }

  /** Has the handler see changed facts of its peer. */
  static StreamHandler marked(
      StartScope scope, StreamHandler handler, UnaryOperator<PeerInfo> marking) {
    GuardedPeer guarded =
        handler instanceof GuardedPeer own ? own : new GuardedPeer(scope, handler);
    guarded.marking = marking;
    return guarded;
  }

  static StreamHandler original(StreamHandler handler) {
    return handler instanceof GuardedPeer guarded ? guarded.handler : handler;
  }

  /** Tells the guard of a channel, if it has one, which session the handler has opened on it. */
  static void attach(StreamChannel channel, PluginSession session) {
    if (channel instanceof Channel guarded) {
      guarded.attach(session);
    }
  }

  static void report(StartScope scope, PeerInfo peer, Throwable failure) {
    scope.meter().failed();
    LOG.error(
        "Plugin {} failed to serve {}:{}, whose connection is closed: {}",
        scope.pluginId(),
        peer.host(),
        peer.port(),
        Failures.describe(failure));
    LOG.debug("Plugin {}: its handler threw", scope.pluginId(), failure);
  }

  private void failed(Throwable failure) {
    report(scope, channel.peer(), failure);
    if (session != null) {
      session.closeForFailureOf(scope.pluginId());
    }
    channel.close(false);
  }

  /** The channel as the handler has got it. */
  StreamChannel channel() {
    return channel;
  }

  private void run(Runnable callback) {
    ClassLoader former = loader.enter();
    try {
      callback.run();
    } catch (RuntimeException | Error e) {
      failed(e);
    } finally {
      loader.leave(former);
    }
  }

  @Override
  public void onOpen(StreamChannel opened) {
    channel = new Channel(opened, marking.apply(opened.peer()));
    run(() -> handler.onOpen(channel));
  }

  @Override
  public void onBytes(byte[] buffer, int offset, int length) {
    ClassLoader former = loader.enter();
    try {
      handler.onBytes(buffer, offset, length);
    } catch (RuntimeException | Error e) {
      failed(e);
    } finally {
      loader.leave(former);
    }
  }

  @Override
  public ReadTarget readTarget() {
    readTarget = handler.readTarget();
    return readTarget == null ? null : this;
  }

  @Override
  public byte[] array() {
    return readTarget.array();
  }

  @Override
  public int offset() {
    return readTarget.offset();
  }

  @Override
  public int room() {
    return readTarget.room();
  }

  @Override
  public void filled(int count) {
    ReadTarget filled = readTarget;
    readTarget = null; // it may hold a large frame
    run(() -> filled.filled(count));
  }

  @Override
  public void onHeldBack(long bytes) {
    run(() -> handler.onHeldBack(bytes));
  }

  @Override
  public boolean holdsMessages() {
    return handler.holdsMessages();
  }

  @Override
  public Outbound outbound() {
    return handler.outbound();
  }

  @Override
  public Optional<CloseNotice> closeNotice() {
    return loader.call(handler::closeNotice);
  }

  /** Both the transport and the server may say so. */
  @Override
  public void onLeaving() {
    if (!isWarned && channel != null) {
      isWarned = true;
      run(handler::onLeaving);
    }
  }

  @Override
  public void onClosed(CloseCause cause) {
    run(() -> handler.onClosed(cause));
    if (session != null) {
      session.endIfForgotten(cause);
    }
  }

  /** The loop stays the transport's own, because the kernel tells loops by their identity. */
  private final class Channel implements StreamChannel {

    private final StreamChannel target;
    private final PeerInfo peer;

    Channel(StreamChannel target, PeerInfo peer) {
      this.target = target;
      this.peer = peer;
    }

    void attach(PluginSession opened) {
      session = opened;
      opened.onLeaving(GuardedPeer.this::onLeaving);
    }

    @Override
    public PeerInfo peer() {
      return peer;
    }

    @Override
    public IoLoop loop() {
      return target.loop();
    }

    @Override
    public void requestFlush() {
      target.requestFlush();
    }

    @Override
    public void pauseReads() {
      target.pauseReads();
    }

    @Override
    public void resumeReads() {
      target.resumeReads();
    }

    @Override
    public void throttle(ReadThrottle throttle) {
      target.throttle(throttle);
    }

    @Override
    public CompletionStage<TlsInfo> startTls(TlsOptions tls, boolean asClient, byte[] received) {
      CompletionStage<TlsInfo> handshake = target.startTls(tls, asClient, received);
      return loader.stage(session == null ? handshake : session.shakesHands(handshake));
    }

    @Override
    public boolean tunnel(String certificateName) {
      return target.tunnel(certificateName);
    }

    @Override
    public Optional<TlsInfo> tls() {
      return target.tls();
    }

    @Override
    public void close(boolean flushFirst) {
      target.close(flushFirst);
    }
  }
}
