package io.natrium.shared.log.format;

import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Reads a segment from front to back, through a window. A failed read is an exception and never
 * passes for damage; what looks like damage is read a second time. Belongs to one thread.
 */
public final class SegmentInput {

  private static final int WINDOW = 512 << 10;

  /** Bytes that a journal usually keeps between two batches, at most. */
  private static final int MAX_FRAMING = 16;

  private final Journal journal;
  private final int segment;
  private final long size;
  private final CRC32C crc = new CRC32C();
  private byte[] bytes;
  private long from;
  private int filled;

  /** Whether the window was read twice, and no intact record has been found since. */
  private boolean isReread;

  public SegmentInput(Journal journal, int segment, long size) {
    this(journal, segment, size, WINDOW);
  }

  /** Reads so many bytes at a time, unless a record has more. */
  public SegmentInput(Journal journal, int segment, long size, int window) {
    this.journal = journal;
    this.segment = segment;
    this.size = size;
    bytes = new byte[(int) Math.min(window, size)];
  }

  /** What the window holds. */
  public byte[] bytes() {
    return bytes;
  }

  /** Size of the segment. */
  long size() {
    return size;
  }

  /**
   * Makes bytes visible.
   *
   * @return their index in {@link #bytes}, or -1 if the segment ends before
   */
  public int at(long offset, int length) throws IOException {
    if (offset >= from && offset + length <= from + filled) {
      return (int) (offset - from);
    }
    if (offset + length > size) {
      return -1;
    }
    int kept = 0;
    if (offset >= from && offset < from + filled) {
      kept = (int) (from + filled - offset);
      System.arraycopy(bytes, (int) (offset - from), bytes, 0, kept);
    }
    if (bytes.length < length) {
      bytes = Arrays.copyOf(bytes, Math.max(length, (int) Math.min(2L * bytes.length, 1 << 30)));
    }
    from = offset;
    filled = kept;
    isReread = false;
    fill((int) Math.min(bytes.length, size - from));
    return 0;
  }

  /** Finds a number at a multiple of 4, from an offset on; -1 if there is none. */
  long find(int value, long start) throws IOException {
    long offset = start;
    int at;
    while ((at = at(offset, 4)) >= 0) {
      int i = at;
      while (i + 4 <= filled && RecordFormat.getInt(bytes, i) != value) {
        i += 4;
      }
      if (i - at > MAX_FRAMING && reread(offset)) {
        continue;
      }
      if (i + 4 <= filled) {
        return from + i;
      }
      offset = from + (filled & ~3);
    }
    return -1;
  }

  /**
   * Reads the window again from an offset on, because something is wrong there.
   *
   * @return false if that was done already
   */
  boolean reread(long offset) throws IOException {
    if (isReread || offset < from || offset >= from + filled) {
      return false;
    }
    int until = filled;
    filled = (int) (offset - from);
    fill(until);
    isReread = true;
    return true;
  }

  /** Says that intact data was found, so that the next damage is read twice again. */
  void onIntact() {
    isReread = false;
  }

  /**
   * Length of the record at an offset.
   *
   * @param end where it has to end at the latest
   * @return -1 if no record is there, and less if one may be there that is damaged: what its
   *     checksum has cost
   */
  public int recordLength(long offset, long end, int key) throws IOException {
    int length = checkRecord(offset, end, key);
    if (length < 0 && reread(offset)) {
      length = checkRecord(offset, end, key);
    }
    if (length > 0
        && RecordFormat.isErased(bytes, (int) (offset - from))
        && recordEnd(offset, length, end, key) < offset + length) {
      length = -length;
    }
    isReread &= length < 0;
    return length;
  }

  /**
   * Where a record ends whose length is in doubt. No checksum covers the length, and a damaged one
   * may reach over intact records.
   */
  long recordEnd(long offset, int length, long end, int key) throws IOException {
    int at = at(offset, length);
    long claimed = offset + RecordFormat.padded(length);
    long found = offset + RecordFormat.padded(RecordFormat.findLength(bytes, at, length, key, crc));
    return found < claimed && checkRecord(found, end, key) > 0 ? found : claimed;
  }

  private int checkRecord(long offset, long end, int key) throws IOException {
    int at = at(offset, RecordFormat.HEADER);
    if (at < 0 || !RecordFormat.isPlausible(bytes, at)) {
      return -1;
    }
    int length = RecordFormat.getInt(bytes, at);
    if (offset + length > end) {
      return -1;
    }
    at = at(offset, length);
    if (at < 0) {
      return -1;
    }
    return RecordFormat.isIntact(bytes, at, length, key, crc) ? length : -length;
  }

  private void fill(int until) throws IOException {
    ByteBuffer into = ByteBuffer.wrap(bytes, filled, until - filled);
    journal.read(Journal.position(segment, from + filled), into);
    Arrays.fill(bytes, into.position(), until, (byte) 0); // if the file is shorter than it was
    filled = until;
  }
}
