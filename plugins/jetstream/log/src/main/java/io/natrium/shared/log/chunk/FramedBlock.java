package io.natrium.shared.log.chunk;

import io.natrium.spi.session.Message;
import java.util.BitSet;
import java.util.zip.CRC32C;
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
 * to the messages that the damage has touched. Immutable once it is salvaged.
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
    Bytes.charAt(bytes, block.offsets, MESSAGES);
    for (int index = 0; index < count; index++) {
      boolean hasStart = index == 0 || !damaged.get(index - 1);
      boolean isIntact =
          block.isInRange(index) && block.storedSalt(index, frames) == block.salt(index);
      damaged.set(index, !isIntact && !(hasStart && block.findEnd(index)));
    }
    return block;
  }

  private boolean isInRange(int index) {
    return start(index) >= MESSAGES
        && end(index) > start(index)
        && end(index) + Integer.BYTES <= offsets;
  }

  /** Finds the end of a message by its checksum, and so mends the offset of the next one. */
  private boolean findEnd(int index) {
    CRC32C crc = new CRC32C();
    int salt = salt(index);
    for (int end = start(index) + 1; index < count - 1 && end + Integer.BYTES <= offsets; end++) {
      crc.update(bytes[end - 1]);
      if (Bytes.intAt(bytes, end) == ((int) crc.getValue() ^ salt)) {
        Bytes.charAt(bytes, offsets + Character.BYTES * (index + 1), end + Integer.BYTES);
        return true;
      }
    }
    return false;
  }

  boolean isAllLost() {
    return damaged != null && damaged.cardinality() == count;
  }

  /**
   * Mends the first sequence and time, which all checksums depend on. The index has the time
   * without its low bits. One message's checksum gives those, and that of the next one has to
   * confirm them.
   *
   * @return whether it has succeeded
   */
  boolean mendHeader(long sequence, long coarseTime, Frames frames) {
    Bytes.longAt(bytes, SEQUENCE, sequence);
    for (int index = 0; index + 1 < count; index++) {
      if (!isInRange(index) || !isInRange(index + 1)) {
        continue;
      }
      long known = sequence * 31 + first + index;
      for (long carry = 0; carry <= 1; carry++) {
        long high = (known + coarseTime >>> Integer.SIZE) + carry;
        long time =
            (high << Integer.SIZE | Integer.toUnsignedLong(storedSalt(index, frames) ^ (int) high))
                - known;
        Bytes.longAt(bytes, TIME, time);
        if (time >> ChunkIndex.TIME_SHIFT == coarseTime >> ChunkIndex.TIME_SHIFT
            && storedSalt(index + 1, frames) == salt(index + 1)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Fills in the checksums of the messages. A single message has that of the frame. */
  void writeChecksums(Frames frames) {
    for (int index = 0; index < count; index++) {
      Bytes.intAt(bytes, end(index), count == 1 ? 0 : crc(index, frames) ^ salt(index));
    }
  }

  private int crc(int index, Frames frames) {
    return frames.crc(bytes, start(index), end(index) - start(index));
  }

  /** What the checksum of a message is mixed with, so that it also covers its sequence and time. */
  private int salt(int index) {
    return Long.hashCode(
        Bytes.longAt(bytes, SEQUENCE) * 31 + Bytes.longAt(bytes, TIME) + first + index);
  }

  private int storedSalt(int index, Frames frames) {
    return Bytes.intAt(bytes, end(index)) ^ crc(index, frames);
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
