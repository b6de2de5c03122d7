package io.natrium.jetstream.index;

import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Where the messages of a stream are, by sequence. Takes a few bytes a message, however many were
 * removed between them. Owner: the shard.
 */
public final class MessageIndex {

  /** A message as the index has it. */
  public static final class Entry {
    public long sequence;
    public long position;
    public int subject;
    public int size;
    private long time;

    /** Nanoseconds since 1970, up to a millisecond less than they were. */
    public long time() {
      return time << TIME_SHIFT;
    }

    private Entry set(Block from, int at) {
      sequence = from.sequence(at);
      position = from.value(Block.POSITION, at);
      subject = (int) from.value(Block.SUBJECT, at);
      size = (int) from.value(Block.SIZE, at);
      time = from.value(Block.TIME, at);
      return this;
    }
  }

  /** Chooses messages by the number of their subject. */
  @FunctionalInterface
  public interface Choice {
    boolean chooses(int subject);

    /** False if it chooses none of some messages, so that they are skipped. */
    default boolean mayBeAmong(SubjectSummary summary) {
      return true;
    }
  }

  private static final int TIME_SHIFT = 20;

  /** Two blocks with no more messages than this become one. */
  private static final int SPARSE = Block.MOST * 3 / 4;

  private Block[] blocks = new Block[2];
  private long[] firsts = new long[2];

  /** The first block. The one at {@code end} is open. */
  private int start;

  private int end;
  private OpenBlock open = new OpenBlock();
  private OpenBlock late;

  /** Bytes of the blocks before the open one. */
  private long packedBytes;

  private long last;
  private Block moved;
  private int movedAt;

  /** Adds a message behind all others. */
  public void add(long sequence, long position, int subject, int size, long time) {
    if (open.isFull()) {
      seal();
    }
    open.add(sequence, position, subject, size, time >>> TIME_SHIFT);
    last = sequence;
  }

  /**
   * Adds a message that was found in the log, where those that have moved are out of order. They
   * can be seen after {@link #order}.
   */
  public void restore(long sequence, long position, int subject, int size, long time) {
    if (sequence > last) {
      add(sequence, position, subject, size, time);
    } else {
      if (late == null) {
        late = new OpenBlock();
      }
      late.add(sequence, position, subject, size, time >>> TIME_SHIFT);
    }
  }

  /** Brings what was restored into order. */
  public void order() {
    if (late == null) {
      return;
    }
    OpenBlock moved = late;
    late = null;
    int[] order = new RunSort(moved.column(Block.SEQUENCE), moved.count()).order();
    Block[] former = Arrays.copyOfRange(blocks, start, end + 1);
    former[end - start] = open;
    clear();
    int next = 0;
    for (Block block : former) {
      for (int at = 0; at < block.count(); at++) {
        if (block.isLive(at)) {
          while (next < order.length && moved.sequence(order[next]) < block.sequence(at)) {
            addFrom(moved, order[next++]);
          }
          addFrom(block, at);
        }
      }
    }
    while (next < order.length) {
      addFrom(moved, order[next++]);
    }
  }

  private void addFrom(Block from, int at) {
    if (open.isFull()) {
      seal();
    }
    open.addFrom(from, at);
    last = from.sequence(at);
  }

  private void seal() {
    if (open.live() > 0) {
      append(new PackedBlock(open));
    }
    open.reset();
  }

  private void append(Block block) {
    if (end == blocks.length) {
      int count = end - start;
      Block[] to = count * 2 > end ? new Block[end * 2] : blocks;
      long[] firstsTo = count * 2 > end ? new long[end * 2] : firsts;
      System.arraycopy(blocks, start, to, 0, count);
      System.arraycopy(firsts, start, firstsTo, 0, count);
      if (to == blocks) {
        Arrays.fill(blocks, count, end, null);
      }
      blocks = to;
      firsts = firstsTo;
      start = 0;
      end = count;
    }
    firsts[end] = block.sequence(0);
    blocks[end++] = block;
    packedBytes += block.bytes();
  }

  private Block block(int at) {
    return at == end ? open : blocks[at];
  }

  /** The block that has a sequence, or the next one; {@code end} for the open one. */
  private int find(long sequence) {
    if (start == end || open.count() > 0 && sequence >= open.sequence(0)) {
      return end;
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
    return Math.max(start, low - 1);
  }

  /** Looks a message up; false if it is not there. */
  public boolean get(long sequence, Entry into) {
    Block block = block(find(sequence));
    int at = block.count() == 0 ? 0 : block.at(sequence);
    if (at == block.count() || !block.isLive(at) || block.sequence(at) != sequence) {
      return false;
    }
    into.set(block, at);
    return true;
  }

  /** Looks for the first message from a sequence on; false if there is none. */
  public boolean next(long from, Entry into) {
    for (int number = find(from); number <= end; number++) {
      Block block = block(number);
      int count = block.count();
      for (int at = count == 0 ? 0 : block.at(from); at < count; at++) {
        if (block.isLive(at)) {
          into.set(block, at);
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a block and all behind it begin after a sequence. */
  private boolean isBehind(int number, long sequence) {
    return number < end
        ? firsts[number] > sequence
        : open.count() == 0 || open.sequence(0) > sequence;
  }

  /** The place behind the last message of a block up to a sequence. */
  private static int limit(Block block, long to) {
    return block.sequence(block.count() - 1) <= to ? block.count() : block.at(to + 1);
  }

  /** Looks for the first message with a subject from one sequence to another. */
  public boolean next(long from, long to, int subject, Entry into) {
    for (int number = find(from); number <= end && !isBehind(number, to); number++) {
      Block block = block(number);
      if (!block.mayHave(subject)) {
        continue;
      }
      for (int at = block.at(from), limit = limit(block, to); at < limit; at++) {
        if (block.value(Block.SUBJECT, at) == subject && block.isLive(at)) {
          into.set(block, at);
          return true;
        }
      }
    }
    return false;
  }

  /** Looks for the first chosen message from one sequence to another. */
  public boolean next(long from, long to, Choice choice, Entry into) {
    for (int number = find(from); number <= end && !isBehind(number, to); number++) {
      Block block = block(number);
      if (!choice.mayBeAmong(block)) {
        continue;
      }
      for (int at = block.at(from), limit = limit(block, to); at < limit; at++) {
        if (block.isLive(at) && choice.chooses((int) block.value(Block.SUBJECT, at))) {
          into.set(block, at);
          return true;
        }
      }
    }
    return false;
  }

  /** Counts chosen messages from one sequence to another. */
  public long count(long from, long to, Choice choice) {
    long found = 0;
    for (int number = find(from); number <= end && !isBehind(number, to); number++) {
      Block block = block(number);
      if (!choice.mayBeAmong(block)) {
        continue;
      }
      for (int at = block.at(from), limit = limit(block, to); at < limit; at++) {
        if (block.isLive(at) && choice.chooses((int) block.value(Block.SUBJECT, at))) {
          found++;
        }
      }
    }
    return found;
  }

  /** Counts messages from a sequence on. */
  public long count(long from) {
    long found = 0;
    for (int number = find(from); number <= end; number++) {
      Block block = block(number);
      int count = block.count();
      int at = count == 0 ? 0 : block.at(from);
      if (at == 0) {
        found += block.live();
        continue;
      }
      for (; at < count; at++) {
        found += block.isLive(at) ? 1 : 0;
      }
    }
    return found;
  }

  /** Looks for the last message with a subject before a sequence. None is before {@code floor}. */
  public boolean previous(long before, long floor, int subject, Entry into) {
    for (int number = find(before), lowest = find(floor); number >= lowest; number--) {
      Block block = block(number);
      if (!block.mayHave(subject)) {
        continue;
      }
      for (int at = block.count() == 0 ? 0 : block.at(before); at-- > 0; ) {
        if (block.value(Block.SUBJECT, at) == subject && block.isLive(at)) {
          into.set(block, at);
          return true;
        }
      }
    }
    return false;
  }

  /** Looks for the first message that is not older than a time in ns since 1970. */
  public boolean since(long time, Entry into) {
    long wanted = time >>> TIME_SHIFT;
    int low = start;
    int high = end;
    while (low < high) { // the last block that begins before
      int middle = low + high + 1 >>> 1;
      if (block(middle).count() > 0 && block(middle).value(Block.TIME, 0) < wanted) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    for (int number = low; number <= end; number++) {
      Block block = block(number);
      for (int at = 0; at < block.count(); at++) {
        if (block.value(Block.TIME, at) >= wanted && block.isLive(at)) {
          into.set(block, at);
          return true;
        }
      }
    }
    return false;
  }

  /** Removes a message, and says what it was; false if it is not there. */
  public boolean remove(long sequence, Entry into) {
    int number = find(sequence);
    Block block = block(number);
    int at = block.count() == 0 ? 0 : block.at(sequence);
    if (at == block.count() || !block.isLive(at) || block.sequence(at) != sequence) {
      return false;
    }
    into.set(block, at);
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
    return true;
  }

  private void drop(int number) {
    packedBytes -= blocks[number].bytes();
    if (number == start) {
      blocks[start++] = null;
      return;
    }
    System.arraycopy(blocks, number + 1, blocks, number, end - number - 1);
    System.arraycopy(firsts, number + 1, firsts, number, end - number - 1);
    blocks[--end] = null;
  }

  /** Writes a block anew that is mostly gone, together with a neighbour where that has room. */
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
    repack(number, all);
    firsts[number] = blocks[number].sequence(0);
  }

  private void repack(int number, OpenBlock messages) {
    Block packed = new PackedBlock(messages);
    packedBytes += packed.bytes() - blocks[number].bytes();
    blocks[number] = packed;
  }

  private boolean isSparse(int one, int other) {
    return blocks[one].live() + blocks[other].live() <= SPARSE;
  }

  /** Passes the position of every message. */
  public void positions(LongConsumer each) {
    for (int number = start; number <= end; number++) {
      Block block = block(number);
      for (int at = 0; at < block.count(); at++) {
        if (block.isLive(at)) {
          each.accept(block.value(Block.POSITION, at));
        }
      }
    }
  }

  /** Forgets all messages. */
  public void clear() {
    blocks = new Block[2];
    firsts = new long[2];
    start = 0;
    end = 0;
    packedBytes = 0;
    open = new OpenBlock();
  }

  /** Gives a message another position, if it is there. */
  public void move(long sequence, long position) {
    int number = find(sequence);
    Block block = block(number);
    int at = block.count() == 0 ? 0 : block.at(sequence);
    if (at == block.count() || !block.isLive(at) || block.sequence(at) != sequence) {
      return;
    }
    if (block != moved) {
      packMoved();
      moved = block;
      movedAt = number;
    }
    block.move(at, position);
  }

  /** Packs the block again whose messages have moved. */
  private void packMoved() {
    if (moved != null && movedAt >= start && movedAt < end && blocks[movedAt] == moved) {
      OpenBlock all = new OpenBlock();
      all.addAll(moved);
      repack(movedAt, all);
    }
    moved = null;
  }

  /** What the index takes on heap, roughly. */
  public long bytes() {
    return blocks.length * 12L + open.bytes() + packedBytes;
  }
}
