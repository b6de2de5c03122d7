package io.natrium.tcp.api;

import io.natrium.spi.Stable;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.tcp.netty.Loops;
import io.natrium.tcp.netty.NettyListener;
import io.natrium.tcp.netty.NettyStream;
import io.natrium.tcp.netty.NettyTransport;
import io.natrium.tcp.netty.TcpLoop;
import io.natrium.tcp.netty.TlsContexts;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lends the event loops and the TLS of the plugin {@code tcp} to another plugin. Thread: any,
 * unless a method says otherwise.
 */
@Stable
public final class NettyHost {
  /** Fills the pipeline of a new connection. */
  @FunctionalInterface
  public interface Setup {
    /**
     * Adds the handlers, or throws a RejectedExecutionException to refuse the peer. Thread: the
     * loop; must not block.
     *
     * @param loop the one that the channel will live on
     */
    void configure(ChannelPipeline pipeline, IoLoop loop, PeerInfo peer);
  }

  /**
   * One event loop at one moment.
   *
   * @param silentNanos for how long something has held its thread, else 0
   * @param threadId 0 before its first channel
   */
  public record LoopState(int connections, long silentNanos, long threadId) {}

  private final Loops loops;
  private final TlsContexts contexts;

  private NettyHost(NettyTransport tcp) {
    loops = tcp.loops();
    contexts = tcp.tlsContexts();
  }

  /**
   * The host for a plugin that is starting; it is valid until that stops. Blocks.
   *
   * @throws IllegalStateException if Natrium's {@code tcp} does not run
   */
  public static NettyHost of(PluginContext context) {
    if (context.transports().byScheme("tcp").orElse(null) instanceof NettyTransport tcp) {
      return new NettyHost(tcp);
    }
    throw new IllegalStateException("it needs the plugin tcp of Natrium");
  }

  /**
   * Checks that the caller finds the same Netty, with its HTTP codec.
   *
   * @param httpPackage the literal {@code "io.netty.handler.codec.http"}, which a relocation
   *     rewrites
   * @throws IllegalStateException if it does not
   */
  public static void requireHttpCodec(String httpPackage) {
    NettyTransport.requireHttpCodec(httpPackage);
  }

  /**
   * Has Netty write what waits for a channel. Linux reports room in a socket only when a third of
   * its buffer is free, so call this before taking a slow peer for a stalled one. Thread: the loop.
   */
  public static void forceFlush(SocketChannel channel) {
    NettyTransport.forceFlush(channel);
  }

  /**
   * Opens a listener. Before its plugin stops, the caller ends it and closes its channels. Blocks,
   * so never on a loop.
   *
   * @param scheme the name of the transport in each {@link PeerInfo}
   * @param port 0 for any free one
   */
  public Listener listen(String scheme, String host, int port, Setup setup) throws IOException {
    return NettyListener.open(loops, contexts, scheme, host, port, setup::configure);
  }

  /**
   * Makes the end of a pipeline that carries a protocol of the server.
   *
   * @param loop from {@link Setup}
   * @param accept such as {@code ProtocolProvider::accept}; null closes the channel
   */
  public FramedStream stream(
      IoLoop loop, PeerInfo peer, Function<PeerInfo, @Nullable StreamHandler> accept) {
    return new FramedStream(NettyStream.framed((TcpLoop) loop, peer, contexts, accept));
  }

  /**
   * Reads the files of a {@code tls} block, once for each object. Blocks.
   *
   * @throws IOException with the file or option and the remedy
   */
  public ServerTls loadTls(TlsOptions options) throws IOException {
    return new ServerTls(contexts, contexts.load(options, false));
  }

  /** As {@link #loadTls}, without blocking. */
  public CompletionStage<ServerTls> loadTlsAsync(TlsOptions options) {
    return contexts.get(options, false).thenApply(context -> new ServerTls(contexts, context));
  }

  /** The loops that serve connections. */
  public List<LoopState> loops() {
    loops.serves(); // asks each loop for a sign of life
    return loops.all().stream()
        .map(loop -> new LoopState(loop.connections(), loop.silence(), loop.threadId()))
        .toList();
  }
}
