package io.natrium.shared.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Reads single records, and ahead while they are read in order. Owner: the thread of the log. */
final class RecordReader {

  private static final int LEAST = 1 << 10;
  private static final int MOST = 256 << 10;

  /** A window up to this size stays, since the records that were read still point at it. */
  private static final int MAX_KEPT = 2 << 20;

  private final StoreFiles files;
  private final Segments segments;
  private final CRC32C crc = new CRC32C();
  private final RecentRecords recent = new RecentRecords();
  private final int key;
  private byte[] bytes = new byte[LEAST];
  private Segment segment;
  private long from;
  private int filled;
  private int ahead = LEAST;

  RecordReader(StoreFiles files, Segments segments, long secret) {
    this.files = files;
    this.segments = segments;
    key = RecordFormat.key(secret);
  }

  /** Forgets what was read of a segment, which is deleted or changed. */
  void forget(Segment changed) {
    recent.forget(changed);
    if (segment == changed) {
      segment = null;
    }
  }

  /** Whether {@link #read} needs no file for a record. */
  boolean isCached(long position) {
    Segment wanted = segments.at(Position.slot(position));
    return has(wanted, Position.offset(position), Position.size(position))
        || recent.find(wanted, position) != null;
  }

  private boolean has(Segment wanted, long offset, int length) {
    return wanted == segment && offset >= from && offset + length <= from + filled;
  }

  /**
   * Reads a record as it is stored.
   *
   * @throws CorruptRecordException if two reads have returned damaged bytes
   */
  void read(long position, Record into) throws IOException {
    Segment wanted = segments.at(Position.slot(position));
    long offset = Position.offset(position);
    int size = Position.size(position);
    byte[] copy = has(wanted, offset, size) ? null : recent.find(wanted, position);
    if (copy != null) {
      RecordFormat.read(copy, 0, RecordFormat.getInt(copy, 0), into);
      return;
    }
    boolean isThere = has(wanted, offset, RecordFormat.HEADER);
    int at = isThere ? (int) (offset - from) : -1;
    if (!isThere || !isSound(at)) {
      at = 0;
      loadSound(wanted, offset, size);
    }
    int length = RecordFormat.getInt(bytes, at);
    if (!isThere) {
      recent.keep(wanted, position, bytes, at, length);
    }
    RecordFormat.read(bytes, at, length, into);
  }

  /** A wrong checksum may come from the way and not from the disk, so it has to come twice. */
  private void loadSound(Segment wanted, long offset, int size) throws IOException {
    for (int read = 0; read < 2; read++) {
      if (load(wanted, offset, size)) {
        return;
      }
    }
    throw new CorruptRecordException(
        "The record at " + offset + " of segment " + wanted + " is damaged");
  }

  private boolean isSound(int at) {
    int length = RecordFormat.getInt(bytes, at);
    return RecordFormat.isLength(length)
        && at + length <= filled
        && RecordFormat.isSound(bytes, at, length, key, crc);
  }

  /** Fills the window from a record on; returns whether the record is sound. */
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
    return filled >= RecordFormat.HEADER && isSound(0);
  }
}
