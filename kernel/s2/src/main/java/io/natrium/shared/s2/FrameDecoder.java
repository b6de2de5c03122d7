package io.natrium.shared.s2;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.zip.CRC32C;

/**
 * Decodes a stream whose bytes come in pieces of any size, as on a connection. It holds one frame
 * at most, and memory for bytes that have come, not for bytes that a header promises.
 *
 * <p>One thread at a time. After an exception it is of no more use.
 */
public final class FrameDecoder {
  private static final byte[] S2 = "S2sTwO".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] SNAPPY = "sNaPpY".getBytes(StandardCharsets.US_ASCII);

  /** Takes decoded bytes in order. They are lent for the call. */
  @FunctionalInterface
  public interface Sink {
    void accept(byte[] bytes, int from, int to) throws S2Exception;
  }

  /** Where the decoder borrows its arrays. It has none between frames. */
  public interface Memory {

    /** An array of at least so many bytes, with any content. */
    byte[] take(int least);

    void give(byte[] array);
  }

  /** For a decoder that is seldom idle: it keeps the two arrays that a frame needs. */
  private static final class OwnMemory implements Memory {
    private final Deque<byte[]> kept = new ArrayDeque<>(2);

    @Override
    public byte[] take(int least) {
      byte[] array = kept.poll();
      return array != null && array.length >= least ? array : new byte[least];
    }

    @Override
    public void give(byte[] array) {
      kept.push(array);
    }
  }

  private final Memory memory;
  private final byte[] header = new byte[Frames.HEADER];
  private int maxBlock;
  private final CRC32C crc = new CRC32C();

  /** A frame whose end has not come, header included. */
  private byte[] partial = header;

  private int held;

  /** Bytes still to come of a frame that nobody needs. */
  private int skipped;

  private boolean started;

  /**
   * Makes a decoder that rejects larger blocks.
   *
   * @param maxBlock bytes that one frame may decode to; 4 MiB is the most that S2 allows
   */
  public FrameDecoder(int maxBlock) {
    this(maxBlock, new OwnMemory());
  }

  /** Likewise with borrowed arrays. */
  public FrameDecoder(int maxBlock, Memory memory) {
    this.memory = memory;
    this.maxBlock = Math.min(maxBlock, Frames.S2_BLOCK);
  }

  /** Makes a decoder for everything that S2 allows. */
  public FrameDecoder() {
    this(Frames.S2_BLOCK);
  }

  /** Takes all blocks that S2 allows from the next frame on. */
  public void liftLimit() {
    maxBlock = Frames.S2_BLOCK;
  }

  /** Bytes of memory that hold the beginning of a frame. */
  public int held() {
    return partial == header ? 0 : partial.length;
  }

  /** Whether the stream may end here. */
  public boolean atFrameEnd() {
    return held == 0 && skipped == 0;
  }

  /**
   * How many bytes are missing to the end of the frame, or of its header. Who passes on no more at
   * a time gets the content of one frame at most.
   */
  int missing() throws S2Exception {
    if (skipped > 0) {
      return skipped;
    }
    return Frames.HEADER + (held < Frames.HEADER ? 0 : contentLength(partial, 0)) - held;
  }

  /** Takes the next bytes of the stream and passes on what they complete. */
  public void decode(byte[] in, int from, int to, Sink sink) throws S2Exception {
    int i = from;
    while (i < to) {
      if (skipped > 0) {
        int count = Math.min(skipped, to - i);
        skipped -= count;
        i += count;
        continue;
      }
      if (held == 0 && to - i >= Frames.HEADER) {
        int end = i + Frames.HEADER + contentLength(in, i);
        if (end <= to) {
          frame(in, i, end, sink);
          i = end;
          continue;
        }
      }
      i = hold(in, i, to, sink);
    }
  }

  /** Adds to the frame that is not complete, and returns where to go on. */
  private int hold(byte[] in, int from, int to, Sink sink) throws S2Exception {
    int wanted = held < Frames.HEADER ? Frames.HEADER : Frames.HEADER + contentLength(partial, 0);
    int count = Math.min(wanted - held, to - from);
    if (held + count > partial.length) {
      byte[] larger = memory.take(Math.min(wanted, 2 * (held + count)));
      System.arraycopy(partial, 0, larger, 0, held);
      dropPartial();
      partial = larger;
    }
    System.arraycopy(in, from, partial, held, count);
    held += count;
    if (held < Frames.HEADER) {
      return from + count;
    }
    int content = contentLength(partial, 0);
    int type = partial[0] & 0xff;
    if (type >= Frames.SKIPPABLE && type != Frames.STREAM) {
      held = 0;
      skipped = content;
    } else if (held == Frames.HEADER + content) {
      held = 0;
      frame(partial, 0, Frames.HEADER + content, sink);
      dropPartial();
    }
    return from + count;
  }

  private void dropPartial() {
    if (partial != header) {
      memory.give(partial);
      partial = header;
    }
  }

  /** The length that a header gives, once it is known to be in order. */
  private int contentLength(byte[] in, int at) throws S2Exception {
    int length = in[at + 1] & 0xff | (in[at + 2] & 0xff) << 8 | (in[at + 3] & 0xff) << 16;
    int type = in[at] & 0xff;
    boolean data = type == Frames.COMPRESSED || type == Frames.PLAIN;
    if (type == Frames.STREAM ? length != Frames.IDENTIFIER : !started) {
      throw new S2Exception("this is no S2 or Snappy stream");
    }
    if (!data && type < Frames.SKIPPABLE) {
      throw new S2Exception("the stream has a frame of the unknown type " + type);
    }
    if (data && length < Frames.CHECKSUM) {
      throw new S2Exception("a frame is too short for its checksum");
    }
    if (data && length - Frames.CHECKSUM > BlockEncoder.maxEncodedLength(maxBlock)) {
      throw new S2Exception("a frame of " + length + " bytes is larger than allowed");
    }
    return length;
  }

  private void frame(byte[] in, int from, int to, Sink sink) throws S2Exception {
    int content = from + Frames.HEADER;
    int type = in[from] & 0xff;
    if (type == Frames.STREAM) {
      if (!Arrays.equals(in, content, to, S2, 0, S2.length)
          && !Arrays.equals(in, content, to, SNAPPY, 0, SNAPPY.length)) {
        throw new S2Exception("this is no S2 or Snappy stream");
      }
      started = true;
    } else if (type == Frames.PLAIN) {
      pass(in, from, content + Frames.CHECKSUM, to, sink);
    } else if (type == Frames.COMPRESSED) {
      int block = content + Frames.CHECKSUM;
      int length = BlockDecoder.decodedLength(in, block, to);
      if (length > maxBlock) {
        throw new S2Exception("a block of " + length + " bytes is larger than allowed");
      }
      byte[] decoded = memory.take(length);
      BlockDecoder.decode(in, block, to, decoded, 0);
      check(in, content, decoded, 0, length);
      sink.accept(decoded, 0, length);
      memory.give(decoded);
    }
  }

  private void pass(byte[] in, int frame, int from, int to, Sink sink) throws S2Exception {
    if (to - from > maxBlock) {
      throw new S2Exception("a frame of " + (to - from) + " bytes is larger than allowed");
    }
    check(in, frame + Frames.HEADER, in, from, to - from);
    sink.accept(in, from, to);
  }

  private void check(byte[] in, int at, byte[] bytes, int from, int length) throws S2Exception {
    int expected =
        in[at] & 0xff | (in[at + 1] & 0xff) << 8 | (in[at + 2] & 0xff) << 16 | in[at + 3] << 24;
    if (Frames.checksum(crc, bytes, from, length) != expected) {
      throw new S2Exception("the checksum of a frame does not match its content");
    }
  }
}
