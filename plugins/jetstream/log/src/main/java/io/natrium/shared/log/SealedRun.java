package io.natrium.shared.log;

import java.io.IOException;

/**
 * Chosen messages of one chunk, which are read past the cache. Filled by the owner of the log, then
 * read on a thread that may block.
 */
public interface SealedRun {
  /** Takes messages in order. */
  interface Receiver {
    /** Takes a message, which is borrowed; false if it wants neither this one nor more. */
    boolean take(Record message) throws IOException;
  }

  /** Chooses a message; false if it is in another chunk. Call it in the round that made the run. */
  boolean add(long position);

  /**
   * Passes the messages; returns whether the receiver took all. Blocks.
   *
   * @throws CorruptRecordException if one is damaged, or the chunk has been rewritten meanwhile
   */
  boolean read(Receiver receiver) throws IOException;
}
