package io.natrium.shared.s2;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Encodes a stream in pieces, each at once readable by the other side: for connections. By default
 * the frames are Snappy's, which every reader of S2 takes.
 *
 * <p>One thread at a time.
 */
public final class FrameEncoder {
  private static final int START = Frames.HEADER + Frames.IDENTIFIER;

  private final BlockEncoder blocks;
  private final byte[] start;
  private final int frameSize;
  private final CRC32C crc = new CRC32C();
  private boolean started;
  private boolean compresses = true;

  /** Makes an encoder of a Snappy stream. */
  public FrameEncoder() {
    this("sNaPpY", new BlockEncoder(), Frames.SNAPPY_BLOCK);
  }

  private FrameEncoder(String identifier, BlockEncoder blocks, int frameSize) {
    this.frameSize = frameSize;
    this.start = ("\u00ff\6\0\0" + identifier).getBytes(StandardCharsets.ISO_8859_1);
    this.blocks = blocks;
  }

  /** Makes an encoder of an S2 stream, which is shorter and faster where much repeats. */
  public static FrameEncoder s2() {
    return s2(Frames.SNAPPY_BLOCK);
  }

  /** Likewise with frames of 64 KiB to 4 MiB, counted before compression. */
  static FrameEncoder s2(int frameSize) {
    return new FrameEncoder("S2sTwO", new BlockEncoder(true), frameSize);
  }

  /** Has the next frames hold the bytes as they are, or compressed again. */
  public void compresses(boolean on) {
    compresses = on;
  }

  /** The most bytes that {@link #encode} writes for {@code length} bytes. */
  public static int maxEncodedLength(int length) {
    int frames = length / Frames.SNAPPY_BLOCK + 1;
    return Math.addExact(BlockEncoder.maxEncodedLength(length), START + frames * 64);
  }

  /**
   * Encodes {@code in[from, to)} to {@code out} from {@code at} on, and returns how many bytes it
   * wrote. There must be room for {@link #maxEncodedLength}. The first call also writes the begin
   * of the stream, even if there is nothing to encode.
   */
  public int encode(byte[] in, int from, int to, byte[] out, int at) {
    int o = at;
    if (!started) {
      started = true;
      System.arraycopy(start, 0, out, o, START);
      o += START;
    }
    for (int i = from; i < to; i += frameSize) {
      o = frame(in, i, Math.min(to - i, frameSize), out, o);
    }
    return o - at;
  }

  private int frame(byte[] in, int from, int length, byte[] out, int at) {
    int content = at + Frames.HEADER + Frames.CHECKSUM;
    int type = Frames.COMPRESSED;
    int encoded =
        compresses ? blocks.encode(in, from, from + length, out, content) : Integer.MAX_VALUE;
    if (encoded >= length - length / 8) {
      type = Frames.PLAIN;
      encoded = length;
      System.arraycopy(in, from, out, content, length);
    }
    littleEndian(out, at, type | encoded + Frames.CHECKSUM << 8);
    littleEndian(out, at + Frames.HEADER, Frames.checksum(crc, in, from, length));
    return content + encoded;
  }

  private static void littleEndian(byte[] out, int at, int value) {
    for (int n = 0; n < Integer.BYTES; n++) {
      out[at + n] = (byte) (value >>> 8 * n);
    }
  }
}
