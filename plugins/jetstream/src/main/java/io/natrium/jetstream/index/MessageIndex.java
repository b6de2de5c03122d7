package io.natrium.jetstream.index;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Where the messages of a stream are, by sequence. Takes a few bytes a message, however many were
 * removed between them, and nothing for those that {@link IndexPages} has paged out.
 *
 * <p>A lookup never blocks. If it is {@linkplain Lookup#PENDING pending}, its cursor has a sequence
 * whose entry is paged out, and no match lies between the start and there. Owner: the shard.
 */
public final class MessageIndex {

  /** A message as the index has it. */
  public static final class Entry extends Cursor {
    public long position;
    public int subject;
    public int size;
    private long time;

    /** Nanoseconds since 1970, up to a millisecond less than they were. */
    public long time() {
      return time << TIME_SHIFT;
    }

    private Lookup set(Block from, int at) {
      sequence = from.sequence(at);
      position = from.value(Block.POSITION, at);
      subject = (int) from.value(Block.SUBJECT, at);
      size = (int) from.value(Block.SIZE, at);
      time = from.value(Block.TIME, at);
      return Lookup.FOUND;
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

  public static final int TIME_SHIFT = 20;

  /** A paged block is read ahead from so many blocks before it. */
  private static final int READ_AHEAD = 32;

  private final BlockList blocks = new BlockList();

  private Consumer<PagedBlock> onApproach = paged -> {};

  private OpenBlock late;
  private long last;
  private boolean readsAhead = true;

  BlockList blocks() {
    return blocks;
  }

  /** Sets who is told, once for each, of the paged blocks that lookups are approaching. */
  void onApproach(Consumer<PagedBlock> listener) {
    onApproach = listener;
  }

  /** Sets whether lookups begin to load the paged blocks that they approach. */
  public void readsAhead(boolean isOn) {
    readsAhead = isOn;
  }

  /** The highest sequence that was added. */
  long last() {
    return last;
  }

  /** Whether nothing that was restored waits for {@link #order}. */
  public boolean isOrdered() {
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

  /**
   * Brings what was restored into order.
   *
   * @param pageIn makes the entries around a sequence resident
   */
  void order(LongConsumer pageIn) {
    if (late == null) {
      return;
    }
    OpenBlock moved = late;
    for (int at = 0; at < moved.count(); at++) {
      pageIn.accept(moved.sequence(at)); // so that none falls into a paged block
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

  /** Ends a lookup at the sequence of a paged block that is nearest to another. */
  private static Lookup pending(PagedBlock paged, long nearest, Cursor into) {
    into.sequence = Math.max(paged.first(), Math.min(nearest, paged.last()));
    return Lookup.PENDING;
  }

  /** The block that a forward scan enters. */
  private Block enter(int number) {
    Block block = blocks.get(number);
    if (blocks.hasPaged() && readsAhead && !(block instanceof PagedBlock)) {
      readAhead(number + 1);
      readAhead(number + READ_AHEAD);
    }
    return block;
  }

  private void readAhead(int number) {
    if (number < blocks.end() && blocks.get(number) instanceof PagedBlock it && !it.isRequested) {
      it.isRequested = true;
      onApproach.accept(it);
    }
  }

  /** Whether a block is paged out and ends before a sequence. */
  private boolean isPagedBefore(int number, long sequence) {
    return blocks.get(number) instanceof PagedBlock paged && paged.last() < sequence;
  }

  /** The number of the block that has a sequence if any has; -1 if none can have it. */
  private int locate(long sequence) {
    int number = blocks.find(sequence);
    return blocks.isBehind(number, sequence) || isPagedBefore(number, sequence) ? -1 : number;
  }

  /** The place of a message in the block that {@link #locate} has found, -1 if it is not there. */
  private int place(int number, long sequence) {
    if (number < 0) {
      return -1;
    }
    Block block = enter(number);
    if (block instanceof PagedBlock) {
      throw new IllegalStateException("Not in memory: " + block);
    }
    int at = block.at(sequence);
    return at < block.count() && block.isLive(at) && block.sequence(at) == sequence ? at : -1;
  }

  /** Looks a message up. */
  public Lookup get(long sequence, Entry into) {
    int number = locate(sequence);
    if (number >= 0 && blocks.get(number) instanceof PagedBlock paged) {
      return pending(paged, sequence, into);
    }
    int at = place(number, sequence);
    return at < 0 ? Lookup.ABSENT : into.set(blocks.get(number), at);
  }

  /** Looks for the first sequence with a message from one on. Pending only amid gaps. */
  public Lookup nextSequence(long from, Cursor into) {
    for (int number = blocks.find(from); number <= blocks.end(); number++) {
      if (blocks.get(number) instanceof PagedBlock paged) {
        if (from > paged.last()) {
          continue;
        } else if (from <= paged.first() || !paged.hasGaps()) {
          into.sequence = Math.max(from, paged.first());
          return Lookup.FOUND;
        }
        return pending(paged, from, into);
      }
      Block block = blocks.get(number);
      int count = block.count();
      for (int at = count == 0 ? 0 : block.at(from); at < count; at++) {
        if (block.isLive(at)) {
          into.sequence = block.sequence(at);
          return Lookup.FOUND;
        }
      }
    }
    return Lookup.ABSENT;
  }

  /** The last of some messages that follow a stored one without a gap. */
  public long endOfRun(long sequence) {
    Block block = blocks.get(blocks.find(sequence));
    if (block instanceof PagedBlock paged) {
      return paged.hasGaps() ? sequence : paged.last();
    }
    long end = block.sequence(block.count() - 1);
    return end - block.sequence(0) < block.live() ? end : sequence;
  }

  /**
   * Passes the sequences from a stored one to the end of its block, and returns the last one. Of a
   * paged block with gaps it passes only that sequence.
   */
  public long runsOfBlock(long sequence, SequenceRuns.Receiver runs) {
    long last = endOfRun(sequence);
    runs.add(sequence, last);
    Block block = blocks.get(blocks.find(sequence));
    if (!(block instanceof PagedBlock)) {
      for (int at = block.at(last) + 1; at < block.count(); at++) {
        if (block.isLive(at)) {
          last = block.sequence(at);
          runs.add(last, last);
        }
      }
    }
    return last;
  }

  /**
   * Like {@link #endOfRun}, but a paged block counts as one run, so no lookup behind it is pending.
   */
  public long endOfRunOrPage(long sequence) {
    return blocks.get(blocks.find(sequence)) instanceof PagedBlock paged
        ? paged.last()
        : endOfRun(sequence);
  }

  /** Looks for the first message from a sequence on. */
  public Lookup next(long from, Entry into) {
    for (int number = blocks.find(from); number <= blocks.end(); number++) {
      if (isPagedBefore(number, from)) {
        continue;
      }
      Block block = enter(number);
      if (block instanceof PagedBlock paged) {
        return pending(paged, from, into);
      }
      int count = block.count();
      for (int at = count == 0 ? 0 : block.at(from); at < count; at++) {
        if (block.isLive(at)) {
          return into.set(block, at);
        }
      }
    }
    return Lookup.ABSENT;
  }

  private boolean isWithin(int number, long to) {
    return number <= blocks.end() && !blocks.isBehind(number, to);
  }

  /** The place behind the last message of a block up to a sequence. */
  private static int limit(Block block, long to) {
    return block.sequence(block.count() - 1) <= to ? block.count() : block.at(to + 1);
  }

  /** Looks for the first message with a subject from one sequence to another. */
  public Lookup next(long from, long to, int subject, Entry into) {
    for (int number = blocks.find(from); isWithin(number, to); number++) {
      if (!blocks.get(number).mayHave(subject) || isPagedBefore(number, from)) {
        continue;
      }
      Block block = enter(number);
      if (block instanceof PagedBlock paged) {
        return pending(paged, from, into);
      }
      for (int at = block.at(from), limit = limit(block, to); at < limit; at++) {
        if (block.value(Block.SUBJECT, at) == subject && block.isLive(at)) {
          return into.set(block, at);
        }
      }
    }
    return Lookup.ABSENT;
  }

  /** Looks for the first chosen message from one sequence to another. */
  public Lookup next(long from, long to, Choice choice, Entry into) {
    for (int number = blocks.find(from); isWithin(number, to); number++) {
      if (!choice.mayBeAmong(blocks.get(number)) || isPagedBefore(number, from)) {
        continue;
      }
      Block block = enter(number);
      if (block instanceof PagedBlock paged) {
        return pending(paged, from, into);
      }
      for (int at = block.at(from), limit = limit(block, to); at < limit; at++) {
        if (block.isLive(at) && choice.chooses((int) block.value(Block.SUBJECT, at))) {
          return into.set(block, at);
        }
      }
    }
    return Lookup.ABSENT;
  }

  /**
   * Counts chosen messages from a cursor to a sequence, or to where entries are paged out. Moves
   * the cursor behind what it has counted.
   */
  public long count(Cursor cursor, long to, Choice choice) {
    long from = cursor.sequence;
    long found = 0;
    cursor.sequence = to + 1;
    for (int number = blocks.find(from); isWithin(number, to); number++) {
      if (!choice.mayBeAmong(blocks.get(number)) || isPagedBefore(number, from)) {
        continue;
      }
      Block block = enter(number);
      if (block instanceof PagedBlock paged) {
        cursor.sequence = Math.max(from, paged.first());
        break;
      }
      for (int at = block.at(from), limit = limit(block, to); at < limit; at++) {
        if (block.isLive(at) && choice.chooses((int) block.value(Block.SUBJECT, at))) {
          found++;
        }
      }
    }
    return found;
  }

  /** Counts messages from a sequence on, for which {@link #nextSequence} is not pending. */
  public long count(long from) {
    long found = 0;
    for (int number = blocks.find(from); number <= blocks.end(); number++) {
      if (blocks.get(number) instanceof PagedBlock paged) {
        if (from <= paged.first() || from > paged.last() || !paged.hasGaps()) {
          found += from <= paged.first() ? paged.count() : Math.max(0, paged.last() - from + 1);
          continue;
        }
        throw new IllegalStateException("Not in memory: " + paged);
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

  /** The first sequence of the block that lies so many before that of a sequence, else 0. */
  public long blocksBefore(long sequence, int count) {
    int number = blocks.find(sequence) - count;
    return number < blocks.start() ? 0 : blocks.get(number).sequence(0);
  }

  /** Looks for the last chosen message before a sequence, down to the block of {@code floor}. */
  public Lookup previous(long before, long floor, Choice choice, Entry into) {
    boolean isAboveFloor = true;
    for (int number = blocks.find(before); number >= blocks.start() && isAboveFloor; number--) {
      Block block = blocks.get(number);
      if (!blocks.isBehind(number, before - 1) && choice.mayBeAmong(block)) {
        if (block instanceof PagedBlock paged) {
          return pending(paged, before - 1, into);
        }
        for (int at = block.at(before); at-- > 0; ) {
          if (block.isLive(at) && choice.chooses((int) block.value(Block.SUBJECT, at))) {
            return into.set(block, at);
          }
        }
      }
      isAboveFloor = blocks.isBehind(number, floor);
    }
    return Lookup.ABSENT;
  }

  /**
   * Looks for the first message that is not older than a time in ns since 1970. It needs the
   * entries of one chunk at most.
   *
   * @param from all messages before this sequence are known to be older
   * @param before the search ends here; up to there, the dates do not step back
   * @param into gets only the sequence and the time
   */
  public Lookup since(long time, long from, long before, Entry into) {
    long wanted = time >>> TIME_SHIFT;
    int low = blocks.find(from);
    int high = blocks.find(before - 1);
    while (low < high) { // the last block that begins before
      int middle = low + high + 1 >>> 1;
      if (blocks.get(middle).count() > 0 && blocks.get(middle).value(Block.TIME, 0) < wanted) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    for (int number = low; isWithin(number, before - 1); number++) {
      Block block = blocks.get(number);
      if (block instanceof PagedBlock paged) {
        if (paged.last() < from) {
          continue;
        }
        into.sequence = Math.max(from, paged.first());
        into.time = paged.value(Block.TIME, 0);
        return into.time < wanted || from > paged.first() ? Lookup.PENDING : Lookup.FOUND;
      }
      for (int at = block.at(from), limit = limit(block, before - 1); at < limit; at++) {
        if (block.value(Block.TIME, at) >= wanted && block.isLive(at)) {
          return into.set(block, at);
        }
      }
    }
    return Lookup.ABSENT;
  }

  /**
   * Removes a message whose entry is not paged out, and says what it was; false if it is not there.
   */
  public boolean remove(long sequence, Entry into) {
    int number = locate(sequence);
    int at = place(number, sequence);
    if (at >= 0) {
      into.set(blocks.get(number), at);
      blocks.remove(number, at);
    }
    return at >= 0;
  }

  /** Gives a message whose entry is not paged out another position, if it is there. */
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
