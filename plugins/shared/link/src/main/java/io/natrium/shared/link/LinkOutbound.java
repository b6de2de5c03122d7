package io.natrium.shared.link;

import io.natrium.shared.s2.FrameEncoder;
import io.natrium.spi.transport.Outbound;
import java.nio.ByteBuffer;

/**
 * What a link sends: as it is at first, and compressed from the moment on that both servers have
 * agreed on. Owned by the loop of the connection; only {@link #pending} may be called by others.
 */
final class LinkOutbound implements Outbound {

  /**
   * Most bytes that are compressed at once. With its frame, a piece fits into one write of 64 KiB.
   */
  private static final int PIECE = 63 << 10;

  /** Most pieces that go into one write, where they shrink well. */
  private static final int MOST_PIECES = 8;

  private static final int FIRST_PIECE = 1 << 12;

  private final Outbound plain;
  private final ByteBuffer[] views = new ByteBuffer[MAX_BUFFERS];
  private FrameEncoder encoder;
  private long clear;
  private long total;
  private byte[] piece = {};
  private ByteBuffer encoded;
  private int from;
  private volatile int to;

  LinkOutbound(Outbound plain) {
    this.plain = plain;
  }

  /**
   * Compresses what is appended from now on.
   *
   * @param compresses false for frames that hold the bytes as they are
   */
  void compress(boolean compresses) {
    if (encoder == null) {
      clear = plain.pending();

      encoder = FrameEncoder.s2();
    }
    encoder.compresses(compresses);
  }

  @Override
  public int gather(ByteBuffer[] into) {
    if (encoder == null) {
      return plain.gather(into);
    }
    if (clear > 0) {
      return gatherClear(into);
    }
    if (to == 0) {
      encode();
    }
    if (to == 0) {
      return 0;
    }
    into[0] = encoded.limit(to).position(from);
    if (into.length > 1) {
      into[1] = null;
    }
    return 1;
  }

  /** Gives the bytes from before the agreement, and nothing behind them. */
  private int gatherClear(ByteBuffer[] into) {
    int count = plain.gather(into);
    long left = clear;
    for (int i = 0; i < count; i++) {
      if (into[i].remaining() >= left) {
        into[i].limit(into[i].position() + (int) left);
        if (i + 1 < into.length) {
          into[i + 1] = null;
        }
        return i + 1;
      }
      left -= into[i].remaining();
    }
    return count;
  }

  private void encode() {
    // A link with little traffic needs little memory, even if its first interest is large.
    long largest = Math.min(PIECE, Math.max(FIRST_PIECE, Long.highestOneBit(total >> 5)));
    long pending = Math.min(largest, Math.max(1, plain.pending()));
    if (pending > piece.length) {
      piece = new byte[(int) Math.min(largest, 2 * pending)];
      encoded = ByteBuffer.allocate(FrameEncoder.maxEncodedLength(piece.length));
    }
    int end = 0;
    for (int i = 0; i < MOST_PIECES && end <= piece.length / 2; i++) {
      int length = takePiece(piece.length - end);
      if (length == 0) {
        break;
      }
      end += encoder.encode(piece, 0, length, encoded.array(), end);
    }
    to = end;
  }

  private int takePiece(int most) {
    int count = plain.gather(views);
    int length = 0;
    for (int i = 0; i < count; i++) {
      int taken = Math.min(views[i].remaining(), most - length);
      views[i].get(piece, length, taken);
      length += taken;
      views[i] = null;
    }

    plain.written(length);
    total += length;
    return length;
  }

  @Override
  public void written(long bytes) {
    if (encoder == null) {
      plain.written(bytes);
    } else if (clear > 0) {
      clear -= bytes;
      plain.written(bytes);
    } else {
      from += (int) bytes;
      if (from == to) {
        from = 0;
        to = 0;
      }
    }
  }

  @Override
  public long pending() {
    return plain.pending() + to;
  }
}
