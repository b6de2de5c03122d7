package io.natrium.jetstream.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.heap.CachedHeap;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.shared.raft.GroupHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each of several shards has the limits of a single one with its part of the heap. */
class ShardLimitsTest {

  private static final long SEGMENT = 16 << 20;

  private static GroupHost.Limits raft(long heap, int shards) {
    return GroupHost.Limits.of(0, 0, 0, 0, shards, heap);
  }

  @ParameterizedTest
  @ValueSource(longs = {32, 128, 512, 1024, 3000, 8192, 65_536})
  void shouldKeepTheSumOfAllShardsWithinAFractionOfTheHeap(long mib) {
    long heap = mib << 20;
    for (int shards = 1; shards <= 8; shards++) {
      ShardLimits limits = ShardLimits.of(heap, shards, shards, SEGMENT);
      assertTrue(shards * limits.inFlight() <= heap / 32);
      assertTrue(shards * limits.refusals() <= heap / 64);
      assertTrue(shards * limits.parking() <= heap / 16);
      assertTrue(shards * CappedHeap.BLOCK_CACHE.ofShard(heap, shards) <= heap / 16);
      assertTrue(shards * CappedHeap.HELD_DELIVERIES.ofShard(heap, shards) <= heap / 64);
      assertTrue(shards * CachedHeap.ARCHIVE_CACHE.ofShard(heap, shards) <= heap / 12);
      GroupHost.Limits raft = raft(heap, shards);
      assertTrue(shards * raft.retained() <= heap / 16);
      assertTrue(raft.backlog() <= Math.max(2 << 20, heap / 24 / shards));
      assertTrue(raft.window() <= raft.backlog() && raft.catchUp() <= raft.backlog() / 2);
      assertTrue(shards * raft.window() <= 128 << 20, "they share a route");
    }
  }

  @Test
  void shouldGiveEightShardsOfALargeHeapAsMuchAsOne() {
    long heap = 8L << 30;
    ShardLimits one = ShardLimits.of(heap, 1, 1, SEGMENT);
    ShardLimits each = ShardLimits.of(heap, 8, 8, SEGMENT);
    assertEquals(one.inFlight(), each.inFlight());
    assertEquals(one.parking(), each.parking());
    assertEquals(one.refusals(), each.refusals());
    assertEquals(one.pause(), each.pause());
    assertEquals(CappedHeap.BLOCK_CACHE.of(heap), CappedHeap.BLOCK_CACHE.ofShard(heap, 8));
    assertEquals(raft(heap, 1).retained(), raft(heap, 8).retained());
    assertTrue(raft(heap, 8).window() >= 2 * each.inFlight());
  }

  @Test
  void shouldHaveLessInFlightWithSmallSegments() {
    assertEquals(1 << 20, ShardLimits.of(8L << 30, 8, 8, 2 << 20).inFlight());
  }
}
