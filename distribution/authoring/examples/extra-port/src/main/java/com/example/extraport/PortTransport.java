package com.example.extraport;

import io.natrium.shared.transport.SocketTransport;
import io.natrium.spi.transport.PeerInfo;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.ThreadFactory;

/** Carries bytes over TCP, whatever their protocol. Thread: any. */
final class PortTransport extends SocketTransport {

  /** Unique among the transports of a server. Authenticators see it in {@link PeerInfo}. */
  static final String SCHEME = "tcp+extra-port";

  private static final System.Logger LOG = System.getLogger(PortTransport.class.getName());

  PortTransport(ThreadFactory threads) throws IOException {
    super(threads);
  }

  @Override
  public String scheme() {
    return SCHEME;
  }

  @Override
  protected SocketAddress address(String host, int port) {
    return new InetSocketAddress(host, port);
  }

  @Override
  protected PeerInfo peer(SocketChannel channel) {
    Socket socket = channel.socket();
    try {
      socket.setTcpNoDelay(true); // the server batches its writes itself
    } catch (SocketException closed) {
      LOG.log(System.Logger.Level.DEBUG, "the peer has left already", closed);
    }
    return new PeerInfo(
        SCHEME, socket.getInetAddress().getHostAddress(), socket.getPort(), Map.of());
  }
}
