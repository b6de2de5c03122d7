package io.natrium.shared.log;

import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import java.io.IOException;

/**
 * A chunk as its stream sees it. The chunk has the index of its messages, so the stream need not
 * keep that in memory. Owner: the log's thread.
 */
public interface SealedChunk {

  ChunkDescriptor descriptor();

  /** Number of messages that are not released. */
  int live();

  boolean isLive(int ordinal);

  /**
   * The position of a message whose subject, headers and payload have a length. With the length 0,
   * which stands for an unknown one, the position serves only to load and read the message.
   */
  long position(int ordinal, int length);

  /** Whether a position is that of one of its messages. */
  boolean holds(long position);

  /** Releases all its messages, as {@link RecordLog#release} would. */
  void releaseAll();

  /**
   * Says that the stream forgets the entries of its messages.
   *
   * @return false if the stream has to keep them, because the chunk is moving or damaged
   */
  boolean pageOut();

  /** Prepares {@link #pageIn}, as {@link RecordLog#load} prepares a read. */
  boolean load(Runnable whenLoaded);

  /** Whether {@link #pageIn} needs no disk. */
  boolean isLoaded();

  /** Runs a task on the owner's thread when it is time to repeat a load that has failed. */
  void retryLater(Runnable task);

  /**
   * Gives the index back. Blocks unless it is loaded.
   *
   * @throws IOException if it cannot be read at the moment
   */
  ChunkIndex pageIn() throws IOException;
}
