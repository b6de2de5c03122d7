package io.natrium.shared.s2;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;

/** Writes an S2 stream to another stream. One thread at a time. */
public final class S2OutputStream extends OutputStream {

  /** Most bytes of a frame. Long writes are encoded without a copy, short ones are gathered. */
  public static final int FRAME = 512 << 10;

  private final OutputStream out;
  private final FrameEncoder frames = FrameEncoder.s2(FRAME);
  private final byte[] pending = new byte[Frames.SNAPPY_BLOCK];
  private final byte[] encoded = new byte[FrameEncoder.maxEncodedLength(FRAME)];
  private int length;

  public S2OutputStream(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int b) throws IOException {
    if (length == pending.length) {
      encode();
    }
    pending[length++] = (byte) b;
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    Objects.checkFromIndexSize(from, count, bytes.length);
    if (length > 0 && count > pending.length - length) {
      encode();
    }
    if (count < pending.length) {
      System.arraycopy(bytes, from, pending, length, count);
      length += count;
      return;
    }
    for (int at = from, end = from + count; at < end; at += FRAME) {
      out.write(encoded, 0, frames.encode(bytes, at, Math.min(end, at + FRAME), encoded, 0));
    }
  }

  /** Encodes what there is, also if a frame is not full. */
  @Override
  public void flush() throws IOException {
    if (length > 0) {
      encode();
    }
    out.flush();
  }

  @Override
  public void close() throws IOException {
    encode();
    out.close();
  }

  private void encode() throws IOException {
    int count = frames.encode(pending, 0, length, encoded, 0);
    length = 0;
    out.write(encoded, 0, count);
  }
}
