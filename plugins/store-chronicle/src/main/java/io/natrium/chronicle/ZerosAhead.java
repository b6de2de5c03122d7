package io.natrium.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import net.openhft.chronicle.core.OS;
import org.jspecify.annotations.NullMarked;

/**
 * Writes zeros through the file before the library touches its mapping there. A full disk is then
 * an error of that write, and no memory fault. Owner: whoever appends to the file.
 *
 * <p>Linux keeps each written piece as one folio. A change through the mapping needs space for the
 * whole folio, and an fsync writes all of it. So pieces are about as large as batches, and count
 * only when they are complete.
 */
@NullMarked
final class ZerosAhead {
  /** With less usable space, the disk is nearly full. */
  static final long LOW_SPACE = 32 << 20;

  static final int PAGE = OS.pageSize();

  /** On ext4 each page fault walks over its whole folio. */
  static final int MAX_PIECE = Math.max(PAGE, 64 << 10);

  /** The mean size of batches from which writing zeros to the disk costs more than it saves. */
  static final int BULK = 32 << 10;

  /**
   * For so many small batches zeros are written ahead, because an fsync takes half the time if it
   * allocates no block. The next PubAck waits for them all, so they are no more.
   */
  private static final int BATCHES_AHEAD = 64;

  private static final int MIN_AHEAD = 128 << 10;
  private static final int MAX_AHEAD = 1 << 20;

  /** Shared, since only a collection would free the direct memory of each ended segment. */
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(MAX_PIECE);

  private final ByteBuffer zeros = ZEROS.duplicate().limit(0);
  private final BatchWrites.Output file;
  private final LongSupplier usableSpace;

  /** Where the last complete piece ends. */
  private long filled;

  /** Begins at an offset, behind what the file has. */
  ZerosAhead(BatchWrites.Output file, long from, LongSupplier usableSpace) {
    filled = from;
    this.file = file;
    this.usableSpace = usableSpace;
  }

  /** Makes the file safe to map up to an offset, for a batch of some bytes. */
  void reserve(long until, int batch, int meanBatch) throws IOException {
    if (until > filled) {
      fill(until, batch);
      // On a disk that is nearly full, the rest is for the records that free space.
      if (meanBatch < BULK && usableSpace.getAsLong() >= LOW_SPACE) {
        fill(
            until + Math.min(MAX_AHEAD, Math.max(MIN_AHEAD, BATCHES_AHEAD * meanBatch)), meanBatch);
      }
    }
  }

  /** Leaves out the pages before an offset, which the caller writes through the file itself. */
  void skipTo(long offset) {
    if ((offset & -PAGE) > filled) {
      filled = offset & -PAGE;
      zeros.limit(0);
    }
  }

  /** Writes zeros up to an offset and no further than the end of its piece. */
  void fill(long until, int batch) throws IOException {
    int piece = Math.min(MAX_PIECE, Integer.highestOneBit(batch | PAGE));
    while (filled < until) {
      if (!zeros.hasRemaining()) {
        zeros.clear().limit(piece - (int) (filled % piece));
      }
      while (zeros.hasRemaining()) {
        file.write(zeros, filled + zeros.position());
      }
      filled += zeros.limit();
    }
  }
}
