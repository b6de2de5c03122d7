package io.natrium.jetstream.blocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** HighwayHash with 64 bits, the checksum in the files of nats-server. Belongs to one thread. */
final class HighwayHash {

  private static final int LANES = 4;
  private static final int PACKET = LANES * Long.BYTES;
  private static final long LOW = 0xffffffffL;

  private final long[] start0 = {
    0xdbe6d5d5fe4cce2fL, 0xa4093822299f31d0L, 0x13198a2e03707344L, 0x243f6a8885a308d3L
  };
  private final long[] start1 = {
    0x3bd39e10cb0ef593L, 0xc0acf169b5f18a8cL, 0xbe5466cf34e90c6cL, 0x452821e638d01377L
  };
  private final long[] key = new long[LANES];
  private final long[] v0 = new long[LANES];
  private final long[] v1 = new long[LANES];
  private final long[] mul0 = new long[LANES];
  private final long[] mul1 = new long[LANES];
  private final ByteBuffer packet = ByteBuffer.allocate(PACKET).order(ByteOrder.LITTLE_ENDIAN);

  /** Makes a hash whose key is the SHA-256 of a name. */
  HighwayHash(String name) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
      ByteBuffer.wrap(digest).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(key);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JVM has SHA-256", e);
    }
    reset();
  }

  private void reset() {
    for (int lane = 0; lane < LANES; lane++) {
      mul0[lane] = start0[lane];
      mul1[lane] = start1[lane];
      v0[lane] = start0[lane] ^ key[lane];
      v1[lane] = start1[lane] ^ Long.rotateLeft(key[lane], 32);
    }
  }

  HighwayHash add(byte[] bytes, int from, int to) {
    int at = from;
    while (at < to) {
      int count = Math.min(packet.remaining(), to - at);
      packet.put(bytes, at, count);
      at += count;
      if (!packet.hasRemaining()) {
        mix();
      }
    }
    return this;
  }

  /** The hash of what was added. The next one begins. */
  long finish() {
    if (packet.position() > 0) {
      mixRest(packet.position());
    }
    for (int round = 0; round < LANES; round++) {
      for (int lane = 0; lane < LANES; lane++) {
        packet.putLong(Long.rotateLeft(v0[lane ^ 2], 32));
      }
      mix();
    }
    long hash = v0[0] + v1[0] + mul0[0] + mul1[0];
    reset();
    return hash;
  }

  private void mixRest(int size) {
    for (int lane = 0; lane < LANES; lane++) {
      v0[lane] += ((long) size << 32) + size;
      long high = Integer.rotateLeft((int) (v1[lane] >>> 32), size);
      v1[lane] = high << 32 | Integer.rotateLeft((int) v1[lane], size) & LOW;
    }
    byte[] bytes = packet.array();
    int whole = size & ~3;
    int odd = size & 3;
    int tail = 0;
    if (size >= 16) {
      tail = packet.getInt(size - 4);
    } else if (odd > 0) {
      tail =
          bytes[whole] & 0xff
              | (bytes[whole + odd / 2] & 0xff) << 8
              | (bytes[size - 1] & 0xff) << 16;
    }
    Arrays.fill(bytes, whole, PACKET, (byte) 0);
    packet.putInt(size >= 16 ? 28 : 16, tail);
    mix();
  }

  private void mix() {
    for (int lane = 0; lane < LANES; lane++) {
      v1[lane] += packet.getLong(lane * Long.BYTES) + mul0[lane];
      mul0[lane] ^= (v1[lane] & LOW) * (v0[lane] >>> 32);
      v0[lane] += mul1[lane];
      mul1[lane] ^= (v0[lane] & LOW) * (v1[lane] >>> 32);
    }
    zip(v1, v0);
    zip(v0, v1);
    packet.clear();
  }

  /** Adds the bytes of each pair of lanes in the order that the algorithm prescribes. */
  private static void zip(long[] from, long[] to) {
    for (int lane = 0; lane < LANES; lane += 2) {
      long a = from[lane];
      long b = from[lane + 1];
      to[lane] += move(a, 3, 0) | move(b, 4, 1) | move(a, 2, 2) | move(a, 5, 3);
      to[lane] += move(b, 6, 4) | move(a, 1, 5) | move(b, 7, 6) | move(a, 0, 7);
      to[lane + 1] += move(b, 3, 0) | move(a, 4, 1) | move(b, 2, 2) | move(b, 5, 3);
      to[lane + 1] += move(b, 1, 4) | move(a, 6, 5) | move(b, 0, 6) | move(a, 7, 7);
    }
  }

  private static long move(long word, int fromByte, int toByte) {
    return (word >>> 8 * fromByte & 0xff) << 8 * toByte;
  }
}
