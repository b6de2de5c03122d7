package io.natrium.monitoring;

import io.natrium.tcp.api.ServerTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslClientHelloHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Holds a peer's first bytes back while certificates are read. Owner: the connection's loop. */
final class AwaitedTls extends SslClientHelloHandler<ServerTls> {
  private static final int MAX_HELLO = 64 * 1024;

  private final CompletionStage<ServerTls> certificates;
  private final Function<ServerTls, SslHandler> handlers;

  private AwaitedTls(
      CompletionStage<ServerTls> certificates, Function<ServerTls, SslHandler> handlers) {
    super(MAX_HELLO);
    this.certificates = certificates;
    this.handlers = handlers;
  }

  /** The first handler of a connection. The future must not fail. */
  static ChannelHandler handler(
      CompletableFuture<ServerTls> certificates, Function<ServerTls, SslHandler> handlers) {
    ServerTls ready = certificates.getNow(null);
    return ready == null ? new AwaitedTls(certificates, handlers) : handlers.apply(ready);
  }

  @Override
  protected Future<ServerTls> lookup(ChannelHandlerContext context, ByteBuf hello) {
    context.channel().config().setAutoRead(false);
    Promise<ServerTls> read = context.executor().newPromise();
    certificates.thenAccept(read::trySuccess);
    return read;
  }

  @Override
  protected void onLookupComplete(ChannelHandlerContext context, Future<ServerTls> read) {
    if (!context.isRemoved()) {
      context.channel().config().setAutoRead(true);
      context.pipeline().replace(this, null, handlers.apply(read.getNow()));
    }
  }
}
