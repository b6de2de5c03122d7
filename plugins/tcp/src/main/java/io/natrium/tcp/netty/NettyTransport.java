package io.natrium.tcp.netty;

import io.natrium.spi.transport.TransportProvider;
import io.netty.channel.socket.SocketChannel;

/** A transport that lends its loops and TLS contexts to one that builds on it. */
public interface NettyTransport extends TransportProvider {

  /**
   * The loops; they end with the transport. Thread: any but a loop, because the first call waits
   * until no class of Netty can remember the caller's any more.
   *
   * @throws IllegalStateException if the transport was stopped
   */
  Loops loops();

  /** The TLS contexts, made once per spec. Thread: any. */
  TlsContexts tlsContexts();

  /** Has Netty write what waits for a channel, as if its socket had reported room. Thread: loop. */
  static void forceFlush(SocketChannel channel) {
    Sockets.forceFlush(channel);
  }

  /**
   * Checks that a plugin which builds on this one finds the same Netty, with its HTTP codec.
   *
   * @param httpPackage the codec's package as that plugin names it; relocation rewrites such texts
   * @throws IllegalStateException if it does not
   */
  static void requireHttpCodec(String httpPackage) {
    String own = "io.netty.handler.codec.http";
    if (!own.equals(httpPackage)) {
      throw new IllegalStateException(
          "natrium-embedded contains this plugin, built for its private Netty; remove the plugin's own jar from the class path");
    }
    try {
      Class.forName(own + ".HttpRequestDecoder", false, NettyTransport.class.getClassLoader());
    } catch (ClassNotFoundException missing) {
      throw new IllegalStateException(
          "it needs io.netty:netty-codec-http beside the plugin tcp", missing);
    }
  }
}
