package io.natrium.spi.store;

import io.natrium.spi.Stable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Append-only segments of bytes. What the bytes mean, their checksums, recovery and compaction are
 * JetStream's; a journal only has to keep them, so that a new kind is small.
 *
 * <p>A position is a number of 64 bits: the segment's number in the upper 30, the offset within the
 * segment in the lower 34. Between batches a journal may keep bytes of its own; a batch is whole
 * and begins at an offset that 4 divides. A new segment has a higher number than all that are
 * there. No segment of an earlier process is appended to.
 *
 * <p>Thread: {@link #append}, {@link #allowWriteBehind}, {@link #roll} and {@link #close} belong to
 * the owner; {@link #force} runs on one thread at a time, beside the owner; everything else on any.
 */
@Stable
public interface Journal extends AutoCloseable {

  /** Bits of a position that hold the offset. */
  int OFFSET_BITS = 34;

  /** A segment: its number, and where its last byte ends. */
  record Segment(int number, long size) {}

  /** The segment's number within a position. */
  static int segment(long position) {
    return (int) (position >>> OFFSET_BITS);
  }

  /** The offset within a position. */
  static long offset(long position) {
    return position & (1L << OFFSET_BITS) - 1;
  }

  /** The position of an offset in a segment. */
  static long position(int segment, long offset) {
    return (long) segment << OFFSET_BITS | offset;
  }

  /** All segments, in ascending order; those of earlier processes first. */
  List<Segment> segments();

  /**
   * Appends the remaining bytes of a buffer. They can be read at once and are on stable storage
   * after the next {@link #force}.
   *
   * @return the position of the first byte
   * @throws IOException if they cannot be written, such as on a full disk. The journal is as it
   *     was, and the caller may try again later
   */
  long append(ByteBuffer batch) throws IOException;

  /**
   * Says whether the following batches may wait in this process until the next {@link #force}, so
   * that a kill loses them. JetStream allows that under traffic of large messages, for batches of
   * which nothing takes effect earlier. A new journal is not allowed to, and none has to.
   *
   * @since 1.5
   */
  default void allowWriteBehind(boolean isAllowed) {}

  /** Ends the current segment; the next batch begins another one. */
  void roll() throws IOException;

  /**
   * Returns once everything that was appended before the call is on stable storage.
   *
   * @throws IOException if that is not certain. The journal is not to be used any more then
   */
  void force() throws IOException;

  /**
   * Reads into a buffer, from a position on, until it is full or the segment ends.
   *
   * @return the number of bytes read; -1 at the end of the segment, or if there is no such segment
   */
  int read(long position, ByteBuffer into) throws IOException;

  /** Overwrites bytes that were appended, and forces them: the data of an erased message. */
  void overwrite(long position, ByteBuffer with) throws IOException;

  /** Deletes a segment and frees its space. The current one cannot be deleted. */
  void delete(int segment) throws IOException;

  /** Closes the journal without forcing it. Idempotent. */
  @Override
  void close() throws IOException;
}
