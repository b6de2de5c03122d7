package io.natrium.shared.log.chunk;

import io.natrium.spi.session.Message;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The decoded frame of a block. Any message is found in it without parsing the others.
 *
 * <pre>
 * frame header, first sequence (8), first time (8), messages, offset of each message (2)
 * message: sequence - first sequence - index, time - first time, subject length, header length
 *          (varints), subject, headers, payload, and in a plain chunk a checksum (4)
 * </pre>
 *
 * <p>The checksums of the messages are read only if that of the frame is wrong. They limit the loss
 * to the messages that the damage has touched. Immutable.
 */
final class FramedBlock implements MessageBlock {
  static final int SEQUENCE = Frames.HEADER;
  static final int TIME = SEQUENCE + Long.BYTES;
  static final int MESSAGES = TIME + Long.BYTES;

  private final byte[] bytes;
  private final int offsets;
  private final int first;
  private final int count;
  private final int trailer;

  /** Indexes of the messages that are damaged, null if none is. */
  private final @Nullable BitSet damaged;

  FramedBlock(
      byte[] bytes, int length, int first, int count, boolean isPlain, @Nullable BitSet damaged) {
    this.bytes = bytes;
    this.offsets = length - Character.BYTES * count;
    this.first = first;
    this.count = count;
    this.trailer = isPlain ? Integer.BYTES : 0;
    this.damaged = damaged;
  }

  /** A block of which nothing can be read. */
  static FramedBlock lost(byte[] bytes, int first, int count) {
    BitSet all = new BitSet();
    all.set(0, count);
    return new FramedBlock(bytes, 0, first, count, false, all);
  }

  /** A block of a plain chunk whose frame is damaged, with the messages that are not. */
  static FramedBlock salvage(byte[] bytes, int length, int first, int count, Frames frames) {
    BitSet damaged = new BitSet();
    FramedBlock block = new FramedBlock(bytes, length, first, count, true, damaged);
    for (int index = 0; index < count; index++) {
      int start = block.start(index);
      int end = block.end(index);
      if (start < MESSAGES
          || end <= start
          || end + Integer.BYTES > block.offsets
          || Bytes.intAt(bytes, end) != block.checksum(index, frames)) {
        damaged.set(index);
      }
    }
    return block;
  }

  /** Fills in the checksums of the messages. A single message has that of the frame. */
  void writeChecksums(Frames frames) {
    for (int index = 0; index < count; index++) {
      Bytes.intAt(bytes, end(index), count == 1 ? 0 : checksum(index, frames));
    }
  }

  private int checksum(int index, Frames frames) {
    int start = start(index);
    long base = Bytes.longAt(bytes, SEQUENCE) * 31 + Bytes.longAt(bytes, TIME) + first + index;
    return frames.crc(bytes, start, end(index) - start) ^ Long.hashCode(base);
  }

  private int start(int index) {
    return Bytes.charAt(bytes, offsets + Character.BYTES * index);
  }

  private int end(int index) {
    return (index == count - 1 ? offsets : start(index + 1)) - trailer;
  }

  @Override
  public byte[] bytes() {
    return bytes;
  }

  @Override
  public int first() {
    return first;
  }

  @Override
  public int limit() {
    return first + count;
  }

  @Override
  public boolean read(int ordinal, ChunkMessage into) {
    int index = ordinal - first;
    if (damaged != null && damaged.get(index)) {
      return false;
    }
    Bytes from = into.cursor.wrap(bytes, start(index));
    into.sequence = Bytes.longAt(bytes, SEQUENCE) + index + from.get();
    into.time = Bytes.longAt(bytes, TIME) + from.getSigned();
    int subject = from.getInt();
    int headers = from.getInt();
    int at = from.position();
    Message message = into.message().wrap(bytes).subject(at, subject);
    at += subject + headers;
    message.headers(at - headers, headers).payload(at, end(index) - at);
    return true;
  }
}
