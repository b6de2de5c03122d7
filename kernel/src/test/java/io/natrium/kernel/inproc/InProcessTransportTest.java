package io.natrium.kernel.inproc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.protocol.ProtocolProvider;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class InProcessTransportTest {

  /** Has no session that the server could close, like a client that connects during a shutdown. */
  private static final class Silent implements ProtocolProvider, StreamHandler, Outbound {
    private final CompletableFuture<CloseCause> closed = new CompletableFuture<>();

    @Override
    public String name() {
      return "silent";
    }

    @Override
    public StreamHandler accept(PeerInfo peer) {
      return this;
    }

    @Override
    public void onOpen(StreamChannel channel) {}

    @Override
    public void onBytes(byte[] buffer, int offset, int length) {}

    @Override
    public Outbound outbound() {
      return this;
    }

    @Override
    public void onClosed(CloseCause cause) {
      closed.complete(cause);
    }

    @Override
    public int gather(ByteBuffer[] into) {
      return 0;
    }

    @Override
    public void written(long bytes) {}

    @Override
    public long pending() {
      return 0;
    }
  }

  @Test
  void shouldCloseTheConnectionsThatNobodyElseHasClosed() throws IOException {
    Silent protocol = new Silent();
    InProcessTransport transport = new InProcessTransport(protocol);
    try (InProcessConnection client = transport.connect()) {
      transport.close();
      assertEquals(-1, client.input().read());
      assertEquals(CloseCause.LOCAL, protocol.closed.join());
    }
  }
}
