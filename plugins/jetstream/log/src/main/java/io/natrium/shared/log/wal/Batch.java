package io.natrium.shared.log.wal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.RecordFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records that are stored together, behind a header, as they lie in the journal. Owner: the thread
 * of the log.
 */
public final class Batch {

  private static final int FIRST_SIZE = 4 << 10;

  private final CRC32C crc = new CRC32C();
  private byte[] bytes = new byte[FIRST_SIZE];
  private ByteBuffer buffer = ByteBuffer.wrap(bytes);
  private int end = BatchHeader.LENGTH;
  private int count;
  private @Nullable Segment segment;
  private long offset;
  private long number;

  /** Adds a record. Its type is one of {@link RecordType} or of checkpoints. */
  void add(Record record, int type, int length, int key) {
    int at = end;
    room(RecordFormat.padded(length));
    end = RecordFormat.write(record, type, length, bytes, at);
    RecordFormat.seal(bytes, at, length, key, crc);
    count++;
  }

  /** Adds a record that is never stored, so that it needs no checksum. */
  void add(Record record, int length) {
    room(RecordFormat.padded(length));
    end = RecordFormat.write(record, length, bytes, end);
  }

  /** Adds a record that is whole already. */
  void add(byte[] from, int at, int length) {
    int padded = RecordFormat.padded(length);
    room(padded);
    System.arraycopy(from, at, bytes, end, length);
    Arrays.fill(bytes, end + length, end + padded, (byte) 0);
    end += padded;
    count++;
  }

  private void room(int size) {
    if (bytes.length - end < size) {
      int max = end + size <= BatchGroup.LARGE ? BatchGroup.LARGE : Integer.MAX_VALUE;
      bytes = Arrays.copyOf(bytes, Math.max(end + size, Math.min(max, bytes.length * 2)));
      buffer = ByteBuffer.wrap(bytes);
    }
  }

  /** Writes the header. */
  void seal(BatchHeader header) {
    header.length = end - BatchHeader.LENGTH;
    header.count = count;
    number = header.number;
    header.write(bytes, 0, crc);
  }

  void clear() {
    end = BatchHeader.LENGTH;
    count = 0;
  }

  public byte[] bytes() {
    return bytes;
  }

  /** The header and the records, until the next call. */
  ByteBuffer buffer() {
    return buffer.clear().limit(end);
  }

  /** Where the last record ends. */
  public int end() {
    return end;
  }

  int count() {
    return count;
  }

  /** The number under which it was written last. */
  public long number() {
    return number;
  }

  /** The segment that it was written to. */
  public Segment segment() {
    return Objects.requireNonNull(segment);
  }

  /** Where it begins in its segment. */
  public long offset() {
    return offset;
  }

  void isIn(Segment newSegment, long newOffset) {
    segment = newSegment;
    offset = newOffset;
  }
}
