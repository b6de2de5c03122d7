package io.natrium.jetstream.index;

import io.natrium.shared.log.SealedChunk;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * Where the messages of a stream are, by sequence. Takes a few bytes a message, however many were
 * removed between them, and nothing for those that {@link IndexPages} has paged out. Owner: the
 * shard.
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

  static final int TIME_SHIFT = 20;

  /** A paged block is read ahead from so many blocks before it. */
  private static final int READ_AHEAD = 32;

  private final BlockList blocks = new BlockList();

  /** Null for an index that is never paged. */
  private IndexPages pages;

  private OpenBlock late;
  private long last;

  BlockList blocks() {
    return blocks;
  }

  void pages(IndexPages newPages) {
    pages = newPages;
  }

  /** The highest sequence that was added. */
  long last() {
    return last;
  }

  /** Whether nothing that was restored waits for {@link #order}. */
  boolean isOrdered() {
    return late == null;
  }

  /** Adds a message behind all others. */
  public void add(long sequence, long position, int subject, int size, long time) {
    blocks.open().add(sequence, position, subject, size, time >>> TIME_SHIFT);
    last = sequence;
  }

  /** Adds the messages of a chunk behind all others. */
  void add(PagedBlock paged) {
    blocks.add(paged);
    last = paged.last();
  }

  /** Adds the messages of a chunk for which {@link #gapFor} has found room. */
  void insert(PagedBlock paged) {
    if (paged.first() > last) {
      add(paged);
      return;
    }
    int number = gapFor(paged.first(), paged.last());
    blocks.replace(number, number, List.of(paged));
    last = Math.max(last, paged.last());
  }

  /** The number for a block of some sequences; -1 if another block reaches into them. */
  int gapFor(long from, long to) {
    blocks.closeUpTo(to);
    int number = blocks.find(from);
    if (blocks.isBehind(number, to)) {
      return number;
    }
    Block before = blocks.get(number);
    long end =
        before instanceof PagedBlock paged ? paged.last() : before.sequence(before.count() - 1);
    return end < from && blocks.isBehind(number + 1, to) ? number + 1 : -1;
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
    for (int at = 0; at < moved.count(); at++) {
      locate(moved.sequence(at)); // so that none falls into a paged block
    }
    late = null;
    int[] order = new RunSort(moved.column(Block.SEQUENCE), moved.count()).order();
    int next = 0;
    for (Block block : blocks.clear()) {
      int count = block instanceof PagedBlock ? 1 : block.count();
      for (int at = 0; at < count; at++) {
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
    if (from instanceof PagedBlock paged) {
      add(paged);
    } else {
      blocks.open().addFrom(from, at);
      last = from.sequence(at);
    }
  }

  /**
   * Makes sure that a block is in memory.
   *
   * @param sequence the place in it that is of interest
   * @return the number that the block with this place has then
   */
  private int resident(int number, long sequence) {
    if (!blocks.hasPaged()) {
      return number;
    }
    int found = number;
    if (blocks.get(number) instanceof PagedBlock paged) {
      pages.require(paged);
      found = blocks.find(Math.max(paged.first(), Math.min(sequence, paged.last())));
    }
    readAhead(found + 1);
    readAhead(found + READ_AHEAD);
    return found;
  }

  private void readAhead(int number) {
    if (number < blocks.end() && blocks.get(number) instanceof PagedBlock it && !it.isRequested) {
      pages.readAhead(it);
    }
  }

  /** Whether a block is paged out and ends before a sequence. */
  private boolean isPagedBefore(int number, long sequence) {
    return blocks.get(number) instanceof PagedBlock paged && paged.last() < sequence;
  }

  /** The number of the block in memory that has a sequence if any has; -1 if none can have it. */
  private int locate(long sequence) {
    int number = blocks.find(sequence);
    return blocks.isBehind(number, sequence) || isPagedBefore(number, sequence)
        ? -1
        : resident(number, sequence);
  }

  /** The place of a message in the block that {@link #locate} has found, -1 if it is not there. */
  private int place(int number, long sequence) {
    if (number < 0) {
      return -1;
    }
    Block block = blocks.get(number);
    int at = block.at(sequence);
    return at < block.count() && block.isLive(at) && block.sequence(at) == sequence ? at : -1;
  }

  /** Looks a message up; false if it is not there. */
  public boolean get(long sequence, Entry into) {
    int number = locate(sequence);
    int at = place(number, sequence);
    if (at >= 0) {
      into.set(blocks.get(number), at);
    }
    return at >= 0;
  }

  /** The first message from a sequence on, 0 if there is none. Seldom needs the disk. */
  public long next(long from) {
    for (int number = blocks.find(from); number <= blocks.end(); number++) {
      if (blocks.get(number) instanceof PagedBlock paged) {
        if (from > paged.last()) {
          continue;
        } else if (from <= paged.first() || !paged.hasGaps()) {
          return Math.max(from, paged.first());
        }
        number = resident(number, from);
      }
      Block block = blocks.get(number);
      int count = block.count();
      for (int at = count == 0 ? 0 : block.at(from); at < count; at++) {
        if (block.isLive(at)) {
          return block.sequence(at);
        }
      }
    }
    return 0;
  }

  /** The last of some messages that follow a stored one without a gap. Needs no disk. */
  public long endOfRun(long sequence) {
    return blocks.get(blocks.find(sequence)) instanceof PagedBlock paged && !paged.hasGaps()
        ? paged.last()
        : sequence;
  }

  /** Looks for the first message from a sequence on; false if there is none. */
  public boolean next(long from, Entry into) {
    for (int number = blocks.find(from); number <= blocks.end(); number++) {
      if (isPagedBefore(number, from)) {
        continue;
      }
      number = resident(number, from);
      Block block = blocks.get(number);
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

  private boolean isWithin(int number, long to) {
    return number <= blocks.end() && !blocks.isBehind(number, to);
  }

  /** The place behind the last message of a block up to a sequence. */
  private static int limit(Block block, long to) {
    return block.sequence(block.count() - 1) <= to ? block.count() : block.at(to + 1);
  }

  /** Looks for the first message with a subject from one sequence to another. */
  public boolean next(long from, long to, int subject, Entry into) {
    for (int number = blocks.find(from); isWithin(number, to); number++) {
      if (!blocks.get(number).mayHave(subject) || isPagedBefore(number, from)) {
        continue;
      }
      number = resident(number, from);
      Block block = blocks.get(number);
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
    for (int number = blocks.find(from); isWithin(number, to); number++) {
      if (!choice.mayBeAmong(blocks.get(number)) || isPagedBefore(number, from)) {
        continue;
      }
      number = resident(number, from);
      Block block = blocks.get(number);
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
    for (int number = blocks.find(from); isWithin(number, to); number++) {
      if (!choice.mayBeAmong(blocks.get(number)) || isPagedBefore(number, from)) {
        continue;
      }
      number = resident(number, from);
      Block block = blocks.get(number);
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
    for (int number = blocks.find(from); number <= blocks.end(); number++) {
      if (blocks.get(number) instanceof PagedBlock paged) {
        if (from <= paged.first() || from > paged.last() || !paged.hasGaps()) {
          found += from <= paged.first() ? paged.count() : Math.max(0, paged.last() - from + 1);
          continue;
        }
        number = resident(number, from);
      }
      Block block = blocks.get(number);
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
    boolean isAboveFloor = true;
    for (int number = blocks.find(before); number >= blocks.start() && isAboveFloor; number--) {
      if (blocks.get(number).mayHave(subject) && !blocks.isBehind(number, before - 1)) {
        number = resident(number, before);
        Block block = blocks.get(number);
        for (int at = block.at(before); at-- > 0; ) {
          if (block.value(Block.SUBJECT, at) == subject && block.isLive(at)) {
            into.set(block, at);
            return true;
          }
        }
      }
      isAboveFloor = blocks.isBehind(number, floor);
    }
    return false;
  }

  /** Looks for the first message that is not older than a time in ns since 1970. */
  public boolean since(long time, Entry into) {
    long wanted = time >>> TIME_SHIFT;
    int low = blocks.start();
    int high = blocks.end();
    while (low < high) { // the last block that begins before
      int middle = low + high + 1 >>> 1;
      if (blocks.get(middle).count() > 0 && blocks.get(middle).value(Block.TIME, 0) < wanted) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    for (int number = low; number <= blocks.end(); number++) {
      number = resident(number, 0);
      Block block = blocks.get(number);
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
    int number = locate(sequence);
    int at = place(number, sequence);
    if (at >= 0) {
      into.set(blocks.get(number), at);
      blocks.remove(number, at);
    }
    return at >= 0;
  }

  /** Passes the sequences of the messages at chosen positions, ascending. */
  public void sequencesAt(LongPredicate positions, LongConsumer each) {
    for (int number = blocks.start(); number <= blocks.end(); number++) {
      if (blocks.get(number) instanceof PagedBlock paged) {
        SealedChunk chunk = paged.chunk;
        if (IntStream.range(0, chunk.descriptor().count())
                .noneMatch(ordinal -> positions.test(chunk.position(ordinal, 0)))
            || !pages.tryRequire(paged)) {
          continue;
        }
        number = blocks.find(paged.first());
      }
      Block block = blocks.get(number);
      for (int at = 0; at < block.count(); at++) {
        if (block.isLive(at) && positions.test(block.value(Block.POSITION, at))) {
          each.accept(block.sequence(at));
        }
      }
    }
  }

  /**
   * Forgets all messages.
   *
   * @param release takes the position of each, except for paged chunks, which are released whole
   */
  public void clear(LongConsumer release) {
    for (Block block : blocks.clear()) {
      if (block instanceof PagedBlock paged) {
        paged.chunk.releaseAll();
        continue;
      }
      for (int at = 0; at < block.count(); at++) {
        if (block.isLive(at)) {
          release.accept(block.value(Block.POSITION, at));
        }
      }
    }
  }

  /** Gives a message another position, if it is there. */
  public void move(long sequence, long position) {
    int number = locate(sequence);
    int at = place(number, sequence);
    if (at >= 0) {
      blocks.move(number, at, position);
    }
  }

  /** What the index takes on heap, roughly. */
  public long bytes() {
    return blocks.bytes();
  }
}
