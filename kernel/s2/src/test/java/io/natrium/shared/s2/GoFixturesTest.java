package io.natrium.shared.s2;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Go's S2 wrote, at every level. */
class GoFixturesTest {

  static byte[] fixture(String name) throws IOException {
    try (InputStream in = GoFixturesTest.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }

  static byte[] read(String name) throws IOException {
    try (InputStream in = new S2InputStream(GoFixturesTest.class.getResourceAsStream(name))) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "text-fast.s2",
        "text-better.s2",
        "text-best.s2",
        "text-padded-index.s2",
        "snappy.s2"
      })
  void streamsAreRead(String name) throws IOException {
    assertArrayEquals(fixture("text"), read(name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"block-fast", "block-better", "block-best"})
  void blocksAreRead(String name) throws IOException {
    byte[] block = fixture(name);
    byte[] out = new byte[BlockDecoder.decodedLength(block, 0, block.length)];
    assertEquals(out.length, BlockDecoder.decode(block, 0, block.length, out, 0));
    assertArrayEquals(fixture("text"), out);
  }

  @ParameterizedTest
  @ValueSource(strings = {"zeros-5M.s2", "zeros-5M-best.s2"})
  void longRepeatsAreRead(String name) throws IOException {
    assertArrayEquals(new byte[5 << 20], read(name));
  }

  @Test
  void oneFrameIsHeldAtATime() throws IOException {
    byte[] zeros = fixture("zeros-5M-best.s2");
    ByteArrayOutputStream many = new ByteArrayOutputStream();
    for (int i = 0; i < 100; i++) {
      many.write(zeros);
    }
    try (InputStream in = new S2InputStream(new ByteArrayInputStream(many.toByteArray()))) {
      assertEquals(0, in.read());
      assertTrue(in.available() <= 4 << 20, "more than one frame is decoded");
    }
  }

  @Test
  void aStreamOfSevenBytesIsRead() throws IOException {
    assertEquals(
        "subject", new String(read("seven-bytes.s2"), java.nio.charset.StandardCharsets.US_ASCII));
  }
}
