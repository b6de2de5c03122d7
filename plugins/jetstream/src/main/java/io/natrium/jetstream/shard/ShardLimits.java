package io.natrium.jetstream.shard;

import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes of heap that the messages on their way through one shard may take.
 *
 * @param inbox for messages that the shard has not taken yet, beside those whose publishers wait
 * @param message for a single one, which may be larger than the inbox
 * @param refusals for the reply subjects of those who are told that too much waits
 * @param parking for messages that wait for a read or a commit
 * @param inFlight for records that are not applied yet
 */
@NullMarked
record ShardLimits(long inbox, long message, long refusals, long parking, long inFlight) {

  private static final long MIN_INBOX = 2 << 20;
  private static final int MAX_MEMORY_SHARDS = 16;

  static int memoryShardsOfJvm() {
    return memoryShards(Runtime.getRuntime().availableProcessors(), MemoryBudget.ofJvm().total());
  }

  /** One for each processor, but only as many as get the smallest inbox from their share. */
  static int memoryShards(int processors, long heap) {
    long fitting = Math.min(MAX_MEMORY_SHARDS, CountedHeap.STREAM_QUEUES.of(heap) / MIN_INBOX);
    return (int) Math.max(1, Math.min(processors, fitting));
  }

  /**
   * The limits of one of so many shards.
   *
   * @param segmentSize of its log. The bound on the disk has room for half of that in flight
   */
  static ShardLimits of(long heap, int inboxes, int fileShards, long segmentSize) {
    return new ShardLimits(
        Math.max(MIN_INBOX, CountedHeap.STREAM_QUEUES.of(heap) / inboxes),
        MemoryBudget.largestStoredMessage(heap),
        CappedHeap.REFUSALS.ofShard(heap, fileShards),
        Math.min(64 << 20, CountedHeap.STREAM_QUEUES.of(heap) / fileShards),
        Math.min(segmentSize / 2, CappedHeap.IN_FLIGHT.ofShard(heap, fileShards)));
  }

  /** Bytes that may wait before the publishers of the longest queues do. */
  long pause() {
    return Math.min(8 << 20, inbox / 4);
  }

  /** The cache of empty parcels in a shard's scope: enough while its publishers pause. */
  HeapMeter spareParcels(MemoryBudget memory) {
    return memory.meter("spare_parcels", HeapMeter.Kind.CACHE, 2 * pause() + (1 << 20));
  }
}
