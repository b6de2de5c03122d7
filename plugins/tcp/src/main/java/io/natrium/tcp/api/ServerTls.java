package io.natrium.tcp.api;

import io.natrium.spi.Stable;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.TlsInfo;
import io.natrium.tcp.netty.TcpLoop;
import io.natrium.tcp.netty.TlsContext;
import io.natrium.tcp.netty.TlsContexts;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The certificates and rules of a {@code tls} block, for any number of connections. Thread: any.
 */
@Stable
public final class ServerTls {
  private final TlsContexts contexts;
  private final TlsContext context;

  ServerTls(TlsContexts contexts, TlsContext context) {
    this.contexts = contexts;
    this.context = context;
  }

  /** Reports what would keep a block from loading, for {@code ConfigSection.test}. Blocks. */
  public static void test(TlsOptions options, Position position, Problems problems) {
    TlsContexts.test(options, position, problems);
  }

  /**
   * The first handler of a pipeline, for the arguments of a {@link NettyHost.Setup}. Thread: the
   * loop.
   */
  public SslHandler newHandler(Channel channel, IoLoop loop, PeerInfo peer) {
    return context.newHandler(
        channel.alloc(), contexts.handshakes((TcpLoop) loop), peer.host(), peer.port());
  }

  /**
   * Applies {@code pinned_certs} and {@code ocsp_peer}, which the handshake does not. Call it after
   * the handshake, and serve the peer only once it has succeeded.
   *
   * @return completes on any thread; fails with a CertificateException that says why the peer is
   *     refused
   */
  public CompletionStage<TlsInfo> verify(SslHandler handler) {
    return contexts.judge(context, TlsContext.info(handler.engine().getSession()));
  }

  /** When the server's certificate expires. */
  public Optional<Instant> expiry() {
    return context.expiry();
  }
}
