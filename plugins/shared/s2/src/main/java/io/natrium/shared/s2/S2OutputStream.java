package io.natrium.shared.s2;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;

/** Writes a compressed stream to another one, in frames of 64 KiB. One thread at a time. */
public final class S2OutputStream extends OutputStream {
  private final OutputStream out;
  private final FrameEncoder frames = new FrameEncoder();
  private final byte[] pending = new byte[Frames.SNAPPY_BLOCK];
  private final byte[] encoded = new byte[FrameEncoder.maxEncodedLength(Frames.SNAPPY_BLOCK)];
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
    int i = from;
    int end = from + count;
    while (i < end) {
      if (length == pending.length) {
        encode();
      }
      int piece = Math.min(end - i, pending.length - length);
      if (piece == pending.length) {
        out.write(encoded, 0, frames.encode(bytes, i, i + piece, encoded, 0));
      } else {
        System.arraycopy(bytes, i, pending, length, piece);
        length += piece;
      }
      i += piece;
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
