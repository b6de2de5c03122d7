package io.natrium.verify.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.junit.contract.TransportContract;
import io.natrium.shared.transport.SocketTransport;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The base class over TCP; the example {@code unix-socket} tests it over Unix domain sockets. */
@Tag("slow")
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

  @Test
  void shouldGoOnAcceptingAfterALinkageError() throws IOException {
    Listener listener =
        transport.listen(
            listenSpec(),
            peer -> {
              throw new NoClassDefFoundError("a library");
            });
    for (int i = 0; i < 2; i++) {
      try (Socket peer = new Socket("127.0.0.1", dialSpec(listener).port())) {
        peer.setSoTimeout(30_000);
        assertEquals(-1, peer.getInputStream().read());
      }
    }
  }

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
