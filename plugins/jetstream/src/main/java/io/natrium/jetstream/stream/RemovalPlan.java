package io.natrium.jetstream.stream;

import java.util.function.LongConsumer;

/**
 * Chooses the messages of a long removal in batches. The leader writes an ordinary record for each
 * batch, so that neither it nor a replica nor a recovery applies much at once. Owner: the shard.
 */
public interface RemovalPlan {

  /** Messages in a batch at most. */
  int BATCH = 4096;

  /**
   * Passes the sequences of the next batch, ascending. The batch before it must be in effect. A
   * batch may be empty while the search goes on, or has stopped for the stream's {@code loadIndex}.
   *
   * @return false if there are no more, and none were passed
   */
  boolean next(LongConsumer batch);
}
