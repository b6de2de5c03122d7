package io.natrium.shared.link;

import io.natrium.shared.s2.FrameEncoder;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.memory.SpareArrays;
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

  /** A piece that the link has memory of its own for, and may hold whatever the budget says. */
  private static final int SMALL_PIECE = 1 << 10;

  private final Outbound plain;
  private final SpareArrays spares;
  private final HeapMeter heap;
  private final ByteBuffer[] views = new ByteBuffer[MAX_BUFFERS];
  private FrameEncoder encoder;
  private long clear;
  private ByteBuffer small;

  /** What the transport has not taken yet; borrowed and counted unless it is the small one. */
  private ByteBuffer encoded;

  private int counted;
  private int from;
  private volatile int to;
  private long taken;

  LinkOutbound(Outbound plain, MemoryBudget memory) {
    spares = memory.spares();
    heap = memory.meter("link_output", HeapMeter.Kind.TRANSIENT, memory.total() / 16);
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
      small = ByteBuffer.allocate(FrameEncoder.maxEncodedLength(SMALL_PIECE));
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
    int size = (int) Math.min(PIECE, 2 * plain.pending());
    int room = FrameEncoder.maxEncodedLength(size);
    if (size > SMALL_PIECE && heap.tryAdd(room)) {
      counted = room;
      encoded = ByteBuffer.wrap(spares.take(room));
    } else { // a slow peer may leave it waiting, and there may be thousands of them
      size = SMALL_PIECE;
      encoded = small;
    }
    byte[] piece = spares.take(size);
    int end = 0;
    for (int i = 0; i < MOST_PIECES && end <= size / 2; i++) {
      int length = takePiece(piece, size - end);
      if (length == 0) {
        break;
      }
      end += encoder.encode(piece, 0, length, encoded.array(), end);
    }
    spares.give(piece);
    to = end;
    if (end == 0) {
      release();
    }
  }

  /** Frees what was encoded, when it is sent or the connection is gone. */
  void release() {
    from = 0;
    to = 0;
    if (counted > 0) {
      heap.add(-counted);
      counted = 0;
      spares.give(encoded.array());
    }
    encoded = null;
  }

  private int takePiece(byte[] piece, int most) {
    int count = plain.gather(views);
    int length = 0;
    for (int i = 0; i < count; i++) {
      int part = Math.min(views[i].remaining(), most - length);
      views[i].get(piece, length, part);
      length += part;
      views[i] = null;
    }
    plain.written(length);
    return length;
  }

  @Override
  public void written(long bytes) {
    taken += bytes;
    if (encoder == null) {
      plain.written(bytes);
    } else if (clear > 0) {
      clear -= bytes;
      plain.written(bytes);
    } else {
      from += (int) bytes;
      if (from == to) {
        release();
      }
    }
  }

  /** All bytes that the transport has taken. */
  long taken() {
    return taken;
  }

  @Override
  public long pending() {
    return plain.pending() + to;
  }
}
