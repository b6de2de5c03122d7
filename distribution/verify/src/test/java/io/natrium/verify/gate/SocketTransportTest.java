package io.natrium.verify.gate;

import io.natrium.junit.contract.TransportContract;
import io.natrium.shared.transport.SocketTransport;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;

/** The base class over TCP; the example {@code unix-socket} tests it over Unix domain sockets. */
class SocketTransportTest extends TransportContract {

  private final SocketTransport transport =
      new SocketTransport(Thread::new) {
        @Override
        public String scheme() {
          return "plain";
        }

        @Override
        protected SocketAddress address(String host, int port) {
          return new InetSocketAddress(host, port);
        }

        @Override
        protected PeerInfo peer(SocketChannel socket) {
          return new PeerInfo(scheme(), "127.0.0.1", socket.socket().getPort(), Map.of());
        }
      };

  SocketTransportTest() throws IOException {}

  @AfterEach
  void close() {
    transport.close();
  }

  @Override
  protected TransportProvider transport() {
    return transport;
  }

  @Override
  protected ListenSpec listenSpec() {
    return new ListenSpec("127.0.0.1", 0, Optional.empty());
  }

  @Override
  protected DialSpec dialSpec(Listener listener) {
    return new DialSpec(
        "127.0.0.1",
        ((InetSocketAddress) listener.boundAddress()).getPort(),
        Duration.ofSeconds(30));
  }
}
