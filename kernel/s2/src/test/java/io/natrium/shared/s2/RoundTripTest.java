package io.natrium.shared.s2;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Random contents, cuts and damage. */
class RoundTripTest {
  private static final int ROUNDS = 400;

  private final Random random = new Random(7);
  private final BlockEncoder encoder = new BlockEncoder();

  /**
   * Pieces of earlier bytes and new ones, so that there are matches of all lengths and distances.
   */
  private byte[] content(int length) {
    byte[] bytes = new byte[length];
    int at = 0;
    while (at < length) {
      int count = Math.min(length - at, 1 + random.nextInt(1 << random.nextInt(12)));
      if (at == 0 || random.nextInt(3) == 0) {
        byte[] fresh = new byte[count];
        random.nextBytes(fresh);
        System.arraycopy(fresh, 0, bytes, at, count);
      } else {
        int from = at - 1 - random.nextInt(Math.min(at, 1 << random.nextInt(20)));
        for (int i = 0; i < count; i++) {
          bytes[at + i] = bytes[from + i];
        }
      }
      at += count;
    }
    return bytes;
  }

  @Test
  void blocksComeBack() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      byte[] bytes = content(random.nextInt(1 << random.nextInt(19)));
      byte[] block = new byte[BlockEncoder.maxEncodedLength(bytes.length) + 3];
      int length = encoder.encode(bytes, 0, bytes.length, block, 3);
      byte[] out = new byte[BlockDecoder.decodedLength(block, 3, 3 + length) + 2];
      assertEquals(bytes.length, BlockDecoder.decode(block, 3, 3 + length, out, 2));
      assertArrayEquals(bytes, Arrays.copyOfRange(out, 2, out.length));
    }
  }

  @Test
  void streamsComeBackHoweverTheyAreCut() throws IOException {
    FrameEncoder frames = new FrameEncoder();
    FrameDecoder decoder = new FrameDecoder();
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    for (int round = 0; round < ROUNDS; round++) {
      byte[] bytes = content(random.nextInt(1 << random.nextInt(18)));
      sent.write(bytes);
      byte[] encoded = new byte[FrameEncoder.maxEncodedLength(bytes.length)];
      int length = frames.encode(bytes, 0, bytes.length, encoded, 0);
      int from = 0;
      while (from < length) {
        int to = Math.min(length, from + 1 + random.nextInt(1 << random.nextInt(18)));
        decoder.decode(encoded, from, to, (b, start, end) -> received.write(b, start, end - start));
        from = to;
      }
      assertTrue(decoder.atFrameEnd());
      assertEquals(sent.size(), received.size(), "what was sent is readable at once");
    }
    assertArrayEquals(sent.toByteArray(), received.toByteArray());
  }

  @Test
  void matchesOfEachLengthComeBackAsRepeats() throws IOException {
    FrameEncoder frames = FrameEncoder.s2();
    FrameDecoder decoder = new FrameDecoder();
    for (int size = 100; size <= 1 << 16; size += size < 512 ? 1 : size) {
      byte[] bytes = new byte[size];
      Arrays.fill(bytes, (byte) size);
      byte[] encoded = new byte[FrameEncoder.maxEncodedLength(size)];
      int length = frames.encode(bytes, 0, size, encoded, 0);
      assertTrue(length < 32);
      ByteArrayOutputStream received = new ByteArrayOutputStream();
      decoder.decode(encoded, 0, length, (b, start, end) -> received.write(b, start, end - start));
      assertArrayEquals(bytes, received.toByteArray());
    }
  }

  @Test
  void damageIsNoticedOrHarmless() throws IOException {
    byte[] bytes = content(5000);
    byte[] block = new byte[BlockEncoder.maxEncodedLength(bytes.length)];
    int length = encoder.encode(bytes, 0, bytes.length, block, 0);
    byte[][] inputs = {Arrays.copyOf(block, length), GoFixturesTest.fixture("block-best")};
    byte[] out = new byte[20_000];
    for (int round = 0; round < 20 * ROUNDS; round++) {
      byte[] damaged = inputs[round & 1].clone();
      for (int n = random.nextInt(4); n >= 0; n--) {
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      }
      int to = random.nextInt(4) == 0 ? random.nextInt(damaged.length) : damaged.length;
      try {
        assertTrue(BlockDecoder.decode(damaged, 0, to, out, 0) <= out.length);
      } catch (S2Exception e) {
        assertTrue(e.getMessage().contains("block"), e.getMessage());
      }
    }
  }

  @Test
  void aStreamNeverPassesDamageOn() throws IOException {
    byte[] expected = GoFixturesTest.fixture("text");
    byte[] stream = GoFixturesTest.fixture("text-best.s2");
    for (int round = 0; round < 5 * ROUNDS; round++) {
      byte[] damaged = stream.clone();
      damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      try {
        new S2InputStream(new ByteArrayInputStream(damaged)).transferTo(out);
      } catch (S2Exception | EOFException e) {
        assertEquals(0, out.size());
        continue;
      }
      // A frame whose type became one to be skipped.
      assertTrue(out.size() == 0 || Arrays.equals(expected, out.toByteArray()));
    }
  }

  @Test
  void blocksAboveTheBoundAreRejected() throws IOException {
    byte[] stream = GoFixturesTest.fixture("zeros-5M.s2");
    FrameDecoder decoder = new FrameDecoder(1 << 16);
    assertThrows(
        S2Exception.class, () -> decoder.decode(stream, 0, stream.length, (bytes, from, to) -> {}));
  }

  @Test
  void anEmptyStreamHasABegin() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new S2OutputStream(out).close();
    assertEquals(10, out.size());
    assertEquals(
        0, new S2InputStream(new ByteArrayInputStream(out.toByteArray())).readAllBytes().length);
  }

  @Test
  void shortAndLongWritesKeepTheirOrder() throws IOException {
    byte[] text = GoFixturesTest.fixture("text");
    byte[] bytes = new byte[3 * S2OutputStream.FRAME];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = text[i % text.length];
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (S2OutputStream compressing = new S2OutputStream(out)) {
      int at = 0;
      for (int count : new int[] {1, 65_535, 1, 65_536, 40_000, 40_000}) {
        compressing.write(bytes, at, count);
        at += count;
      }
      compressing.write(bytes, at, bytes.length - at);
    }
    assertArrayEquals(
        bytes, new S2InputStream(new ByteArrayInputStream(out.toByteArray())).readAllBytes());
  }
}
