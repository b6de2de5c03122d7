package io.natrium.shared.log.read;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads single records, and ahead while they are read in order. For the store commands. Belongs to
 * one thread.
 */
public final class RecordReader {

  private static final int LEAST = 1 << 10;
  private static final int MOST = 256 << 10;

  /** A window up to this size stays, since the records that were read still point at it. */
  private static final int MAX_KEPT = 2 << 20;

  private final StoreFiles files;
  private final Segments segments;
  private final CRC32C crc = new CRC32C();
  private final int key;
  private byte[] bytes = new byte[LEAST];
  private Segment segment;
  private long from;
  private int filled;
  private int ahead = LEAST;

  public RecordReader(StoreFiles files, Segments segments, long secret) {
    this.files = files;
    this.segments = segments;
    key = RecordFormat.key(secret);
  }

  private boolean has(Segment wanted, long offset, int length) {
    return wanted == segment && offset >= from && offset + length <= from + filled;
  }

  /**
   * Reads a record as it is stored.
   *
   * @throws CorruptRecordException if two reads have returned damaged bytes
   */
  public void read(long position, Record into) throws IOException {
    Segment wanted = segments.at(Position.slot(position));
    long offset = Position.offset(position);
    int size = Position.size(position);
    boolean isThere = has(wanted, offset, RecordFormat.HEADER);
    int at = isThere ? (int) (offset - from) : -1;
    if (!isThere || !isIntact(at)) {
      at = 0;
      loadIntact(wanted, offset, size);
    }
    int length = RecordFormat.getInt(bytes, at);
    RecordFormat.read(bytes, at, length, into);
  }

  /** A wrong checksum may come from the way and not from the disk, so it has to come twice. */
  private void loadIntact(Segment wanted, long offset, int size) throws IOException {
    for (int read = 0; read < 2; read++) {
      if (load(wanted, offset, size)) {
        return;
      }
    }
    throw new CorruptRecordException(
        "The record at " + offset + " of segment " + wanted + " is damaged");
  }

  private boolean isIntact(int at) {
    int length = RecordFormat.getInt(bytes, at);
    return RecordFormat.isLength(length)
        && at + length <= filled
        && RecordFormat.isIntact(bytes, at, length, key, crc);
  }

  /** Fills the window from a record on; returns whether the record is intact. */
  private boolean load(Segment wanted, long offset, int size) throws IOException {
    boolean isNext = wanted == segment && offset >= from && offset <= from + filled + ahead;
    ahead = isNext ? Math.min(ahead * 2, MOST) : LEAST;
    int length = Math.max(size, ahead);
    if (bytes.length < length || bytes.length > MAX_KEPT && length <= MOST) {
      bytes = new byte[length];
    }
    segment = null;
    ByteBuffer into = ByteBuffer.wrap(bytes, 0, length);
    try {
      files.read(wanted, offset, into);
    } catch (IOException e) {
      if (length == size) {
        throw e;
      }
      // The place that fails may lie in what is only read ahead.
      files.read(wanted, offset, into.clear().limit(size));
    }
    filled = into.position();
    segment = wanted;
    from = offset;
    return filled >= RecordFormat.HEADER && isIntact(0);
  }
}
