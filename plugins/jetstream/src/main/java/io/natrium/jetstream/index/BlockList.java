package io.natrium.jetstream.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The blocks of a {@link MessageIndex} in order, numbered from {@link #start} to {@link #end}. The
 * one at the end is open. Adding and replacing may give all of them other numbers. Owner: the
 * shard.
 */
final class BlockList {

  /** Two blocks with no more messages than this become one. */
  private static final int SPARSE = Block.MOST * 3 / 4;

  /** A message takes several times the heap in the open block, so a small stream packs early. */
  private static final int FIRST_LIMIT = Block.MOST / 8;

  private static final int BLOCKS_PER_LIMIT = 8;

  private Block[] blocks = new Block[2];
  private long[] firsts = new long[2];
  private int start;
  private int end;
  private OpenBlock open = new OpenBlock();

  /** The messages at which the open block is full, and how often it was. */
  private int limit = FIRST_LIMIT;

  private int filled;

  /** Bytes of the blocks before the open one. */
  private long packedBytes;

  private int paged;

  /** The last result of {@link #find}. Deliveries, moves and removals mostly go in order. */
  private int found;

  /** The block whose messages are moving, null if there is none. */
  private PackedBlock moved;

  int start() {
    return start;
  }

  int end() {
    return end;
  }

  boolean hasPaged() {
    return paged > 0;
  }

  Block get(int number) {
    return number == end ? open : blocks[number];
  }

  /** The open block, which has room for a message. */
  OpenBlock open() {
    if (open.count() >= limit) {
      close();
      if (limit < Block.MOST && ++filled % BLOCKS_PER_LIMIT == 0) {
        limit *= 2;
      }
    }
    return open;
  }

  /** Adds a block behind all messages. */
  void add(Block block) {
    close();
    append(block);
  }

  /** Packs the open block if it has a message up to a sequence. */
  void closeUpTo(long sequence) {
    if (open.count() > 0 && open.sequence(0) <= sequence) {
      close();
    }
  }

  private void close() {
    if (open.live() > 0) {
      append(new PackedBlock(open));
    }
    open.reset();
  }

  private void append(Block block) {
    makeRoom(1);
    put(end++, block);
  }

  private void makeRoom(int more) {
    if (end + more > blocks.length) {
      int count = end - start;
      int length = Math.max(blocks.length, 2 * count + more);
      Block[] to = length > blocks.length ? new Block[length] : blocks;
      long[] firstsTo = length > blocks.length ? new long[length] : firsts;
      System.arraycopy(blocks, start, to, 0, count);
      System.arraycopy(firsts, start, firstsTo, 0, count);
      Arrays.fill(to, count, to.length, null);
      blocks = to;
      firsts = firstsTo;
      start = 0;
      end = count;
    }
  }

  private void put(int number, Block block) {
    blocks[number] = block;
    firsts[number] = block.sequence(0);
    count(block, 1);
  }

  private void count(Block block, int sign) {
    packedBytes += sign * block.bytes();
    paged += block instanceof PagedBlock ? sign : 0;
  }

  /** Puts other blocks in the place of those from one number to before another. */
  void replace(int from, int to, List<Block> instead) {
    int more = instead.size() - (to - from);
    int formerStart = start;
    makeRoom(Math.max(0, more));
    int at = from - formerStart + start;
    int behind = at + to - from;
    for (int number = at; number < behind; number++) {
      count(blocks[number], -1);
    }
    System.arraycopy(blocks, behind, blocks, behind + more, end - behind);
    System.arraycopy(firsts, behind, firsts, behind + more, end - behind);
    Arrays.fill(blocks, Math.min(end, end + more), end, null);
    end += more;
    for (Block block : instead) {
      put(at++, block);
    }
  }

  /** The block that has a sequence, or a neighbour if none has; {@link #end} for the open one. */
  int find(long sequence) {
    if (start == end || open.count() > 0 && sequence >= open.sequence(0)) {
      return end;
    }
    if (found >= start
        && found < end
        && firsts[found] <= sequence
        && (found + 1 == end || sequence < firsts[found + 1])) {
      return found;
    }
    int low = start;
    int high = end;
    while (low < high) { // the first one that begins behind the sequence
      int middle = low + high >>> 1;
      if (firsts[middle] <= sequence) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    found = Math.max(start, low - 1);
    return found;
  }

  /** Whether a block and all behind it begin after a sequence. */
  boolean isBehind(int number, long sequence) {
    return number < end
        ? firsts[number] > sequence
        : open.count() == 0 || open.sequence(0) > sequence;
  }

  /** Removes a message from a block that is not paged out. */
  void remove(int number, int at) {
    Block block = get(number);
    block.remove(at);
    if (number == end) {
      if (open.live() == 0) {
        open.reset();
      }
    } else if (block.live() == 0) {
      drop(number);
    } else if (block.live() <= SPARSE / 2) {
      tidy(number);
    }
  }

  private void drop(int number) {
    if (number == start) {
      count(blocks[number], -1);
      blocks[start++] = null;
    } else {
      replace(number, number + 1, List.of());
    }
  }

  /** Rewrites a block that is mostly gone, together with a neighbour where that has room. */
  private void tidy(int number) {
    int with = number;
    if (number + 1 < end && isSparse(number, number + 1)) {
      with = number + 1;
    } else if (number > start && isSparse(number - 1, number)) {
      with = number--;
    } else if (blocks[number].live() > blocks[number].count() / 4) {
      return;
    }
    OpenBlock all = new OpenBlock();
    all.addAll(blocks[number]);
    if (with != number) {
      all.addAll(blocks[with]);
      drop(with);
    }
    repack(number, new PackedBlock(all));
  }

  private void repack(int number, PackedBlock messages) {
    count(blocks[number], -1);
    put(number, messages);
  }

  private boolean isSparse(int one, int other) {
    return blocks[one].live() + blocks[other].live() <= SPARSE;
  }

  /** Gives a message of a block that is not paged out another position. */
  void move(int number, int at, long position) {
    Block block = get(number);
    if (block != moved) {
      packMoved();
      moved = block instanceof PackedBlock packed ? packed : null;
    }
    block.move(at, position);
  }

  /** Packs the block again whose messages have moved, if it is still there. */
  private void packMoved() {
    int number = moved == null ? end : find(moved.sequence(0));
    if (number < end && blocks[number] == moved) {
      repack(number, moved.repacked());
    }
  }

  /** Forgets all blocks, and returns them. */
  List<Block> clear() {
    List<Block> former = new ArrayList<>(Arrays.asList(blocks).subList(start, end));
    former.add(open);
    blocks = new Block[2];
    firsts = new long[2];
    start = 0;
    end = 0;
    packedBytes = 0;
    paged = 0;
    moved = null;
    open = new OpenBlock();
    return former;
  }

  /** What the blocks take on heap, roughly. */
  long bytes() {
    return blocks.length * 12L + open.bytes() + packedBytes;
  }
}
