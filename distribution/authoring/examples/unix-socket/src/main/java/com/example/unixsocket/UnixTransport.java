package com.example.unixsocket;

import io.natrium.shared.transport.SocketTransport;
import io.natrium.spi.transport.PeerInfo;
import java.io.IOException;
import java.net.BindException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;

/** Carries bytes over Unix domain sockets; host is the path of the socket. Thread: any. */
final class UnixTransport extends SocketTransport {

  static final String SCHEME = "unix";

  UnixTransport(ThreadFactory threads) throws IOException {
    super(threads);
  }

  @Override
  public String scheme() {
    return SCHEME;
  }

  @Override
  protected SocketAddress address(String host, int port) {
    return UnixDomainSocketAddress.of(host);
  }

  @Override
  protected PeerInfo peer(SocketChannel socket) {
    return PeerCredentials.of(socket);
  }

  @Override
  protected void bind(ServerSocketChannel socket, SocketAddress address) throws IOException {
    removeLeftOver((UnixDomainSocketAddress) address);
    socket.bind(address);
  }

  @Override
  protected void unbound(SocketAddress address) throws IOException {
    Files.deleteIfExists(((UnixDomainSocketAddress) address).getPath());
  }

  /** A server that was killed leaves its file; one that runs answers. */
  private static void removeLeftOver(UnixDomainSocketAddress address) throws IOException {
    Path path = address.getPath();
    if (!Files.exists(path)) {
      return;
    }
    if (Files.isRegularFile(path) || Files.isDirectory(path)) {
      throw new BindException(path + " is there already and no socket");
    }
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.connect(address);
    } catch (IOException nobody) {
      Files.deleteIfExists(path);
      return;
    }
    throw new BindException(path + " is in use by another process");
  }
}
