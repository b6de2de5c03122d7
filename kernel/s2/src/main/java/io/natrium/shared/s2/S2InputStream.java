package io.natrium.shared.s2;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/**
 * Reads a compressed stream from another one. Damage is an {@link S2Exception}. One thread at a
 * time.
 */
public final class S2InputStream extends InputStream {
  private final InputStream in;
  private final FrameDecoder frames;
  private final byte[] input = new byte[1 << 14];
  private int next;
  private int end;
  private byte[] ready = new byte[0];
  private int from;
  private int to;

  /** Reads blocks of any size that S2 allows. */
  public S2InputStream(InputStream in) {
    this(in, new FrameDecoder());
  }

  /** Reads with the bounds of the decoder, which must be new. */
  public S2InputStream(InputStream in, FrameDecoder frames) {
    this.in = in;
    this.frames = frames;
  }

  @Override
  public int read() throws IOException {
    return fill() ? ready[from++] & 0xff : -1;
  }

  @Override
  public int read(byte[] bytes, int at, int length) throws IOException {
    Objects.checkFromIndexSize(at, length, bytes.length);
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, to - from);
    System.arraycopy(ready, from, bytes, at, count);
    from += count;
    return count;
  }

  @Override
  public int available() {
    return to - from;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  /** Returns false at the end. */
  private boolean fill() throws IOException {
    while (from == to) {
      from = 0;
      to = 0;
      if (next == end) {
        next = 0;
        end = Math.max(0, in.read(input));
        if (end == 0) {
          if (!frames.atFrameEnd()) {
            throw new EOFException("the compressed stream ends within a frame");
          }
          return false;
        }
      }
      // One frame at a time: a few bytes may hold many megabytes.
      int count = Math.min(end - next, frames.missing());
      frames.decode(input, next, next + count, this::keep);
      next += count;
    }
    return true;
  }

  private void keep(byte[] bytes, int start, int stop) {
    to = stop - start;
    if (to > ready.length) {
      ready = new byte[to];
    }
    System.arraycopy(bytes, start, ready, 0, to);
  }
}
