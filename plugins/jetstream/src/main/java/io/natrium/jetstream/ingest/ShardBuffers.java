package io.natrium.jetstream.ingest;

import io.natrium.jetstream.heap.CachedHeap;
import io.natrium.spi.memory.MemoryBudget;
import org.jspecify.annotations.NullMarked;

/**
 * The memory that the streams of a shard use in turn, so that an idle stream has none. A message
 * may pass through each of the buffers, which is why there are several. Owner: the shard.
 */
@NullMarked
public final class ShardBuffers {
  /** For the copy that a mirror or a source stores. */
  public final ScratchBuffer copied = new ScratchBuffer();

  /** For a message that is on its way to an outbox. */
  public final ScratchBuffer sent = new ScratchBuffer();

  /** For a message that a consumer adds a header to. */
  public final ScratchBuffer delivered = new ScratchBuffer();

  /** What subjects have become by transforms. */
  public final TransformCache transforms;

  final ScratchBuffer unaddressed = new ScratchBuffer();
  final ScratchBuffer transformed = new ScratchBuffer();
  final AnswerQueue.Spares answers;

  /** Makes the buffers of one of so many shards. */
  public ShardBuffers(MemoryBudget memory, int shards) {
    transforms = new TransformCache(CachedHeap.TRANSFORMED_SUBJECTS.meter(memory, shards));
    answers = new AnswerQueue.Spares(CachedHeap.SPARE_ANSWERS.meter(memory, shards));
  }

  /** Lets go of the last messages, and of what the caches have too much. Called behind a round. */
  public void release() {
    copied.release();
    sent.release();
    delivered.release();
    unaddressed.release();
    transformed.release();
    transforms.release();
  }
}
