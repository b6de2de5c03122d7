package io.natrium.http;

import io.natrium.http.wire.Connection;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.ConnectionRate;
import io.natrium.spi.transport.TlsInfo;
import io.natrium.spi.wire.Quoted;
import io.natrium.tcp.api.NettyHost;
import io.natrium.tcp.api.ServerTls;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS of the listener under one configuration. Thread: any loop. */
record ListenerTls(TlsOptions options, ServerTls certificates, ConnectionRate rate) {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);

  /** Blocks on files. */
  static ListenerTls load(NettyHost tcp, TlsOptions options) throws IOException {
    return new ListenerTls(
        options, tcp.loadTls(options), new ConnectionRate(options.connectionRateLimit()));
  }

  /** Opens the connection once the handshake is over and the client's certificate is verified. */
  void secure(ChannelPipeline pipeline, Connection connection) {
    SslHandler handler =
        certificates.newHandler(pipeline.channel(), connection.loop(), connection.peer());
    handler.setHandshakeTimeoutMillis(options.timeout().toMillis());
    pipeline.addFirst(handler);
    handler
        .handshakeFuture()
        .addListener(
            handshake -> {
              CompletionStage<TlsInfo> verified =
                  handshake.isSuccess()
                      ? certificates.verify(handler)
                      : CompletableFuture.failedFuture(handshake.cause());
              verified.whenCompleteAsync(
                  (info, failure) -> {
                    if (failure == null) {
                      connection.open(new Connection.Encryption(options, info));
                    } else {
                      LOG.debug(
                          "The TLS handshake of HTTP client {} failed: {}",
                          connection.peer().host(),
                          Quoted.of(failure.toString()));
                      connection.cut();
                    }
                  },
                  connection.loop());
            });
  }
}
