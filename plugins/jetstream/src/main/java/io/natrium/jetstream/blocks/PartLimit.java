package io.natrium.jetstream.blocks;

import io.natrium.jetstream.heap.CappedHeap;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The bytes of a part of a backup that is kept on the heap as a whole. */
@NullMarked
public record PartLimit(long maxBytes) {

  /** For what this server has written itself. */
  public static final PartLimit NONE = new PartLimit(Integer.MAX_VALUE);

  public static PartLimit forHeap(long heap) {
    return new PartLimit(CappedHeap.BACKUP_FILE.of(heap));
  }

  /** Returns a size, unless it is too large. */
  public int check(long size) throws IOException {
    if (size < 0 || size > maxBytes) {
      throw new IOException("a part of the stream needs " + size + " bytes, too many for the heap");
    }
    return (int) size;
  }
}
