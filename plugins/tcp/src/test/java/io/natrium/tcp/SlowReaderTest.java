package io.natrium.tcp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.config.TlsOptions;
import io.natrium.tcp.netty.LoopOptions;
import java.io.InputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A full socket is not reported as writable when its peer reads only a little. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the sizes are those of Linux's socket buffers")
@Tag("slow")
class SlowReaderTest {

  /** More than a receive window needs to open, and less than a third of the send buffer. */
  private static final int LITTLE = 400 << 10;

  @ParameterizedTest
  @CsvSource({"true,false", "true,true", "false,false", "false,true"})
  void shouldShowThatASlowPeerReads(boolean nativeIo, boolean isTls) throws Exception {
    TransportFixture tcp = new TransportFixture(new LoopOptions(1, nativeIo));
    TlsOptions spec = TlsTest.spec(false, TlsTest.pair("ec", "ec"));
    RecordingHandler handler = isTls ? new TlsTest.Secured(spec) : new RecordingHandler();
    byte[] sent = new byte[16 << 20];
    new Random(1).nextBytes(sent);
    Optional<TlsOptions> tls = isTls ? Optional.of(spec) : Optional.empty();
    try (Socket plain = TransportFixture.connect(tcp.listen(() -> handler, tls))) {
      plain.setReceiveBufferSize(64 << 10);
      InputStream in = (isTls ? TlsTest.secure(plain, "ca") : plain).getInputStream();
      in.readNBytes(isTls ? "secret\n".length() : 0);
      handler.onLoop(() -> handler.send(sent, 0, sent.length));
      int at = 0;
      for (int round = 0; round < 3; round++, at += LITTLE) {
        handler.onLoop(() -> {});
        long before = handler.out.pending();
        assertArrayEquals(Arrays.copyOfRange(sent, at, at + LITTLE), in.readNBytes(LITTLE));
        TransportFixture.await(() -> handler.out.pending() < before, "progress");
      }
      assertTrue(handler.out.pending() > 0);
      assertArrayEquals(Arrays.copyOfRange(sent, at, sent.length), in.readNBytes(sent.length - at));
    } finally {
      tcp.close();
    }
  }
}
