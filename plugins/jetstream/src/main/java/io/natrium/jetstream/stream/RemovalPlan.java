package io.natrium.jetstream.stream;

import io.natrium.jetstream.index.Waiter;
import java.util.function.LongConsumer;

/**
 * Chooses the messages of a long removal in batches. The leader writes an ordinary record for each
 * batch, so that neither it nor a replica nor a recovery applies much at once. Owner: the shard.
 */
public interface RemovalPlan {

  /** Messages in a batch at most. */
  int BATCH = 4096;

  /** Batches begin small and grow, because the first ones may run before their code is compiled. */
  int FIRST_BATCH = 1024;

  /** The size of the batch after a full one. */
  static int batchAfter(int size) {
    return Math.min(BATCH, 2 * size);
  }

  /**
   * Passes the sequences of the next batch, ascending. The batch before it must be in effect. A
   * batch may be empty while the search goes on, and the plan goes on only once the waiter is not
   * waiting.
   *
   * @return false if there are no more, and none were passed
   */
  boolean next(LongConsumer batch, Waiter waiter);
}
