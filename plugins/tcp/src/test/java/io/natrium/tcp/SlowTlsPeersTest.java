package io.natrium.tcp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.tcp.netty.LoopOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SlowTlsPeersTest {

  private static final int LIMIT = 1 << 20;

  private final TransportFixture tcp = new TransportFixture(new LoopOptions(1, true));
  private final List<SSLSocket> peers = new ArrayList<>();

  @AfterEach
  void stop() throws Exception {
    for (SSLSocket peer : peers) {
      peer.close();
    }
    tcp.close();
  }

  @Test
  void shouldBoundWhatIsEncryptedForAllTogetherAndLoseNothing() throws Exception {
    HeapMeter meter =
        tcp.threads.memory().meter("transport_output", HeapMeter.Kind.TRANSIENT, LIMIT);
    TlsOptions spec = TlsTest.spec(false, TlsTest.pair("ec", "ec"));
    byte[] sent = new byte[6 << 20]; // more than the sockets take
    new Random(1).nextBytes(sent);
    for (int i = 0; i < 8; i++) {
      TlsTest.Secured handler = new TlsTest.Secured(spec);
      SSLSocket peer =
          TlsTest.secure(
              TransportFixture.connect(tcp.listen(() -> handler, Optional.of(spec))), "ca");
      peers.add(peer);
      peer.getInputStream().readNBytes("secret\n".length());
      handler.onLoop(() -> handler.send(sent, 0, sent.length));
      TransportFixture.await(() -> handler.out.pending() < sent.length, "a first write");
      handler.onLoop(() -> {});
    }
    TransportFixture.await(() -> meter.used() > 0, "a peer stalls");
    for (SSLSocket peer : peers) {
      assertTrue(meter.used() <= LIMIT, meter.used() + " bytes");
      assertArrayEquals(sent, peer.getInputStream().readNBytes(sent.length));
    }
    TransportFixture.await(() -> meter.used() == 0, "the memory is given back");
  }
}
