package io.natrium.jetstream.shard;

import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.heap.CountedHeap;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes of heap that the messages on their way through one shard may take.
 *
 * @param inbox for messages that the shard has not taken yet, since publishers pause for a few
 *     milliseconds only
 * @param message for a single one, which may be larger than the inbox
 * @param refusals for the reply subjects of those who are told that too much waits
 * @param parking for messages that wait for a read or a commit
 * @param inFlight for records that are not applied yet
 */
@NullMarked
record ShardLimits(long inbox, long message, long refusals, long parking, long inFlight) {

  static ShardLimits of(long heap, int inboxes, int fileShards) {
    return new ShardLimits(
        Math.max(2 << 20, CountedHeap.STREAM_QUEUES.of(heap) / inboxes),
        CappedHeap.STREAM_MESSAGE.of(heap),
        CappedHeap.REFUSALS.of(heap) / fileShards,
        Math.min(64 << 20, CountedHeap.STREAM_QUEUES.of(heap)) / fileShards,
        CappedHeap.IN_FLIGHT.of(heap) / fileShards);
  }
}
