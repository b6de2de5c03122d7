package io.natrium.shared.log.format;

import java.util.zip.CRC32C;

/**
 * What stands before the records of a batch, little-endian:
 *
 * <pre>
 *  0  magic and version             4  flags
 *  8  secret of the store          16  number
 * 24  number of the batch before   32  last batch that was on stable storage
 * 40  bytes of the records         44  count of the records
 * 48  1 if copies are spaced       52  CRC32C of all before it
 * </pre>
 *
 * Batches between the one before and this one never counted: their writing failed, or a power loss
 * took one before them.
 */
public final class BatchHeader {

  public static final int LENGTH = 56;

  /** The next batch belongs to this one: both count, or none. */
  public static final int PART = 1;

  public static final int MAGIC = 0x014a_524e; // "NRJ", 1

  /** It holds a copy of a checkpoint, or a part of one. */
  public static final int CHECKPOINT = 2;

  /** It lies between the two copies of a checkpoint, and has that flag too. */
  public static final int SPACER = 4;

  /** Whether its writer stores each configuration twice, in different disk blocks. */
  public boolean hasSpacedCopies;

  public int flags;
  public long secret;
  public long number;
  public long previous;
  public long durable;
  public int length;
  public int count;

  public void write(byte[] into, int at, CRC32C crc) {
    RecordFormat.putInt(into, at, MAGIC);
    RecordFormat.putInt(into, at + 4, flags);
    RecordFormat.putLong(into, at + 8, secret);
    RecordFormat.putLong(into, at + 16, number);
    RecordFormat.putLong(into, at + 24, previous);
    RecordFormat.putLong(into, at + 32, durable);
    RecordFormat.putInt(into, at + 40, length);
    RecordFormat.putInt(into, at + 44, count);
    RecordFormat.putInt(into, at + 48, hasSpacedCopies ? 1 : 0);
    RecordFormat.putInt(into, at + 52, checksum(into, at, crc));
  }

  /** Reads a header; false if there is none, or it is damaged. The secret is not compared. */
  boolean read(byte[] from, int at, CRC32C crc) {
    if (RecordFormat.getInt(from, at) != MAGIC
        || RecordFormat.getInt(from, at + 52) != checksum(from, at, crc)) {
      return false;
    }
    flags = RecordFormat.getInt(from, at + 4);
    secret = RecordFormat.getLong(from, at + 8);
    number = RecordFormat.getLong(from, at + 16);
    previous = RecordFormat.getLong(from, at + 24);
    durable = RecordFormat.getLong(from, at + 32);
    length = RecordFormat.getInt(from, at + 40);
    count = RecordFormat.getInt(from, at + 44);
    hasSpacedCopies = RecordFormat.getInt(from, at + 48) != 0;
    return length >= 0;
  }

  private static int checksum(byte[] bytes, int at, CRC32C crc) {
    crc.reset();
    crc.update(bytes, at, LENGTH - 4);
    return (int) crc.getValue();
  }
}
