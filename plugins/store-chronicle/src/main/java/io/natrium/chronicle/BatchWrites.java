package io.natrium.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes batches to a file, and never one behind the remains of a write that has failed: a recovery
 * would apply their records, although the publishers were refused. Owner: that of the journal.
 */
final class BatchWrites {

  /** Like {@link java.nio.channels.FileChannel#write(ByteBuffer, long)}. */
  interface Output {
    int write(ByteBuffer bytes, long offset) throws IOException;
  }

  /** What one call writes at most: the JDK copies it to memory that it keeps for the thread. */
  static final int SLICE = 256 << 10;

  private final Output output;

  /** Where the remains of a failed write are. */
  private long tornFrom;

  private long tornUntil;

  BatchWrites(Output output) {
    this.output = output;
  }

  /** Writes all of a batch, or leaves its position as it is. */
  void write(ByteBuffer batch, long offset) throws IOException {
    while (tornFrom < tornUntil) {
      int length = (int) Math.min(SLICE, tornUntil - tornFrom);
      tornFrom += output.write(ByteBuffer.allocate(length), tornFrom);
    }
    tornFrom = offset;
    tornUntil = offset;
    for (int at = batch.position(); at < batch.limit(); ) {
      int written = output.write(batch.slice(at, Math.min(SLICE, batch.limit() - at)), tornUntil);
      at += written;
      tornUntil += written;
    }
    tornFrom = tornUntil;
    batch.position(batch.limit());
  }
}
