package io.natrium.jetstream.index;

import io.natrium.shared.log.SealedChunk;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Empties an index, and releases its messages by whole chunks where it can. Deleting a stream thus
 * takes time for each block, and not for each message. Owner: the shard.
 */
@NullMarked
final class BulkRelease {

  /** Messages that one step releases singly: a few milliseconds before the code is compiled. */
  private static final int STEP = 8192;

  private final BlockList blocks;
  private final ArrayDeque<Block> unreleased = new ArrayDeque<>();

  /** The resident chunks of which the index has every message, by their first sequences. */
  private final NavigableMap<Long, SealedChunk> whole = new TreeMap<>();

  BulkRelease(BlockList blocks, List<SealedChunk> resident) {
    this.blocks = blocks;
    for (SealedChunk chunk : resident) {
      if (isWhole(chunk)) {
        whole.put(chunk.descriptor().first(), chunk);
      }
    }
  }

  /**
   * A repaired or moved message was released from its chunk. One that is in flight is not in the
   * index.
   */
  private boolean isWhole(SealedChunk chunk) {
    long next = chunk.descriptor().first();
    long last = chunk.descriptor().last();
    if (chunk.live() != last - next + 1) {
      return false;
    }
    while (next <= last) {
      Block block = blocks.get(blocks.find(next));
      if (block instanceof PagedBlock || block.count() == 0 || block.live() < block.count()) {
        return false;
      }
      int from = block.at(next);
      int to = block.at(last + 1) - 1;
      if (from > to
          || block.sequence(to) != next + to - from
          || !chunk.holds(block.value(Block.POSITION, from))
          || !chunk.holds(block.value(Block.POSITION, to))) {
        return false;
      }
      next = block.sequence(to) + 1;
    }
    return true;
  }

  /**
   * Returns the steps that pass the positions of the messages that are not released with a chunk.
   */
  BooleanSupplier run(LongConsumer release) {
    for (Block block : blocks.clear()) {
      if (block instanceof PagedBlock paged) {
        paged.chunk.releaseAll();
      } else {
        unreleased.add(block);
      }
    }
    whole.values().forEach(SealedChunk::releaseAll);
    return () -> step(release);
  }

  private boolean step(LongConsumer release) {
    for (int left = STEP; left > 0 && !unreleased.isEmpty(); ) {
      left -= 1 + releaseOthers(unreleased.remove(), release);
    }
    return !unreleased.isEmpty();
  }

  private int releaseOthers(Block block, LongConsumer release) {
    int released = 0;
    int at = 0;
    while (at < block.count()) {
      long sequence = block.sequence(at);
      Map.Entry<Long, SealedChunk> before = whole.floorEntry(sequence);
      if (before != null && sequence <= before.getValue().descriptor().last()) {
        at = block.at(before.getValue().descriptor().last() + 1);
        continue;
      }
      Long nextChunk = whole.higherKey(sequence);
      for (int end = nextChunk == null ? block.count() : block.at(nextChunk); at < end; at++) {
        if (block.isLive(at)) {
          release.accept(block.value(Block.POSITION, at));
          released++;
        }
      }
    }
    return released;
  }
}
