package io.natrium.shared.log.memory;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.format.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Records on heap, gone with the process. They lie in blocks, so the collector sees few objects; a
 * block that is mostly dead gives its messages to another one.
 *
 * <p>Owner: the thread that has the log. Records are applied within {@link #commit}, which also
 * ends the life of a record that was read.
 */
public final class MemoryLog implements RecordLog {

  /** Size of a block. Half a region of the collector and more would be allocated apart. */
  private static final int BLOCK = 256 << 10;

  /** Blocks that one commit empties at most, so that it stays short. */
  private static final int EMPTIED = 8;

  /** A longer record gets a block of its own, so that no block ends in much unused room. */
  private static final int MAX_SHARED = BLOCK / 8;

  /**
   * From so many bytes on, blocks are emptied earlier: what is dead in them could fill the heap.
   */
  private final long tight;

  private static final int RELEASED = 0x80;

  private static final class Block {
    final int number;
    final byte[] bytes;
    int end;
    int live;
    boolean isFull;
    boolean isSparse;

    Block(int number, byte[] bytes) {
      this.number = number;
      this.bytes = bytes;
    }
  }

  private final Record applied = new Record();
  private final List<Block> blocks = new ArrayList<>();
  private final ArrayDeque<Integer> unused = new ArrayDeque<>();
  private final ArrayDeque<Block> sparse = new ArrayDeque<>();
  private final FreeBlocks free = new FreeBlocks();
  private final ArrayDeque<BooleanSupplier> steps = new ArrayDeque<>();

  /** How many of those release messages that the applier has forgotten, and that must not move. */
  private int purges;

  /** Null if all steps run at once. */
  private Executor nextRound;

  /**
   * The blocks of the former log and the positions of its states, until {@link #dropCheckpoint}.
   */
  private List<Block> left = List.of();

  private final List<Long> checkpoint = new ArrayList<>();
  private Applier applier;
  private Block open;
  private Block survivors;
  private long[] added = new long[64];
  private long[] spare = new long[64];
  private int addedCount;
  private long waiting;
  private long allocated;
  private boolean isWanted;
  private boolean isApplying;

  /** An empty log of a server that may use so many bytes of heap. */
  public MemoryLog(long heap) {
    tight = heap / 8 / Math.min(16, Runtime.getRuntime().availableProcessors());
  }

  /** A log that recovers from the {@link #blocks} of another one, which become its own. */
  public MemoryLog(long heap, List<ByteBuffer> left) {
    this(heap);
    for (ByteBuffer each : left) {
      Block block = new Block(blocks.size(), each.array());
      block.end = each.limit();
      allocated += block.bytes.length;
      blocks.add(block);
    }
  }

  /**
   * The blocks of a closed log, not copied. The states of streams and consumers that were added
   * since the last commit are their checkpoint.
   */
  public List<ByteBuffer> blocks() {
    return blocks.stream()
        .filter(Objects::nonNull)
        .map(block -> ByteBuffer.wrap(block.bytes, 0, block.end))
        .toList();
  }

  @Override
  public void recover(Applier receiver) {
    applier = receiver;
    left = List.copyOf(blocks);
    for (RecordType type :
        List.of(RecordType.STREAM, RecordType.CONSUMER, RecordType.GROUP, RecordType.MESSAGE)) {
      left.forEach(block -> restore(block, type));
    }
    if (!left.isEmpty()) {
      applier.restored(true);
    }
  }

  /**
   * Frees the checkpoint of the blocks that it has recovered from. Until then another log can
   * recover from them. Call it before the first commit.
   */
  public void dropCheckpoint() {
    checkpoint.forEach(this::release);
    checkpoint.clear();
    for (Block block : left) {
      block.isFull = true;
      freeOrEmptyLater(block);
    }
    left = List.of();
  }

  private void restore(Block block, RecordType type) {
    int size;
    for (int at = 0; at < block.end; at += size) {
      int length = RecordFormat.getInt(block.bytes, at);
      size = RecordFormat.padded(length);
      if ((block.bytes[at + 9] & RELEASED) == 0
          && RecordFormat.read(block.bytes, at, length, applied).type() == type) {
        block.live += size;
        applier.restore(applied, position(block, at));
        if (type != RecordType.MESSAGE) {
          checkpoint.add(position(block, at));
        }
      }
    }
  }

  @Override
  public void add(Record record) {
    int length = RecordFormat.length(record);
    int size = RecordFormat.padded(length);
    Block block;
    if (size > MAX_SHARED) {
      block = allocate(size);
      block.isFull = true;
    } else {
      open = withRoom(open, size);
      block = open;
    }
    int at = block.end;
    block.end = RecordFormat.write(record, length, block.bytes, at);
    block.live += size;
    waiting += size;
    if (addedCount == added.length) {
      added = Arrays.copyOf(added, addedCount * 2);
    }
    added[addedCount++] = position(block, at);
  }

  @Override
  public boolean isEmpty() {
    return addedCount == 0;
  }

  @Override
  public long waiting() {
    return waiting;
  }

  @Override
  public void commit() {
    isWanted = true;
    if (isApplying) {
      return; // by the loop below
    }
    isApplying = true;
    try {
      while (isWanted && addedCount > 0) {
        isWanted = false;
        applyAdded();
      }
      isWanted = false;
      emptySparse();
      free.recycle();
    } catch (RuntimeException e) {
      throw new StoreError("commit", e);
    } finally {
      isApplying = false;
    }
  }

  private void applyAdded() {
    long[] positions = added;
    int count = addedCount;
    added = spare; // for what the applier adds
    addedCount = 0;
    for (int i = 0; i < count; i++) {
      Block block = block(positions[i]);
      int at = (int) positions[i];
      int length = RecordFormat.getInt(block.bytes, at);
      waiting -= RecordFormat.padded(length);
      applier.apply(RecordFormat.read(block.bytes, at, length, applied), positions[i]);
      if (!RecordFormat.isMessage(block.bytes, at)) {
        release(positions[i]);
      }
    }
    spare = positions;
    applied.release();
    applier.applied();
  }

  @Override
  public void read(long position, Record into) {
    byte[] bytes = block(position).bytes;
    int at = (int) position;
    RecordFormat.read(bytes, at, RecordFormat.getInt(bytes, at), into);
  }

  @Override
  public boolean isCached(long position) {
    return true;
  }

  @Override
  public void release(long position) {
    Block block = block(position);
    int at = (int) position;
    if ((block.bytes[at + 9] & RELEASED) != 0) {
      return;
    }
    block.bytes[at + 9] |= (byte) RELEASED;
    block.live -= RecordFormat.padded(RecordFormat.getInt(block.bytes, at));
    if (block.isFull) {
      freeOrEmptyLater(block);
    }
  }

  @Override
  public void erase(long position) {
    Block block = block(position);
    int at = (int) position;
    int length = RecordFormat.getInt(block.bytes, at);
    release(position);
    Arrays.fill(block.bytes, at + RecordFormat.HEADER, at + length, (byte) 0);
  }

  @Override
  public void close() {
    nextRound = null;
    commit();
    while (!steps.isEmpty()) {
      RecordLog.releaseNow(steps.remove());
    }
  }

  /** Has long work done in steps, each a task of the owner. */
  public void stepOn(Executor owner) {
    nextRound = owner;
  }

  @Override
  public void releaseInSteps(BooleanSupplier step) {
    purges++;
    applyInSteps(
        () -> {
          boolean hasMore = step.getAsBoolean();
          purges -= hasMore ? 0 : 1;
          return hasMore;
        });
  }

  @Override
  public void applyInSteps(BooleanSupplier step) {
    if (nextRound == null) {
      RecordLog.releaseNow(step);
    } else if (step.getAsBoolean()) {
      steps.add(step);
      if (steps.size() == 1) {
        nextRound.execute(this::step);
      }
    }
  }

  private void step() {
    BooleanSupplier step = steps.poll();
    try {
      if (step != null && step.getAsBoolean()) {
        steps.add(step);
      }
    } catch (RuntimeException e) {
      throw new StoreError("apply", e);
    }
    if (!steps.isEmpty()) {
      nextRound.execute(this::step);
    } else if (step != null) {
      commit(); // to free the blocks
    }
  }

  /** Bytes on heap. */
  long size() {
    return allocated;
  }

  /** The block if a record fits into it, or else a new one. */
  private Block withRoom(Block current, int size) {
    if (current != null) {
      if (current.bytes.length - current.end >= size) {
        return current;
      }
      current.isFull = true;
      freeOrEmptyLater(current);
    }
    return allocate(Math.max(BLOCK, size));
  }

  private Block allocate(int length) {
    Integer number = unused.poll();
    Block block = new Block(number == null ? blocks.size() : number, free.take(length));
    allocated += block.bytes.length;
    if (number == null) {
      blocks.add(block);
    } else {
      blocks.set(number, block);
    }
    return block;
  }

  private void freeOrEmptyLater(Block block) {
    if (block.live == 0) {
      blocks.set(block.number, null);
      unused.add(block.number);
      allocated -= block.bytes.length;
      free.retire(block.bytes);
    } else if (block.live < block.end / 4 * (allocated > tight ? 3 : 2) && !block.isSparse) {
      block.isSparse = true;
      sparse.add(block);
    }
  }

  private void emptySparse() {
    int left = allocated > tight ? 8 * EMPTIED : EMPTIED;
    while (purges == 0 && left > 0 && !sparse.isEmpty()) {
      Block from = sparse.poll();
      if (from.live == 0) {
        continue;
      }
      left--;
      int size;
      for (int at = 0; at < from.end; at += size) {
        int length = RecordFormat.getInt(from.bytes, at);
        size = RecordFormat.padded(length);
        if ((from.bytes[at + 9] & RELEASED) == 0) {
          survivors = withRoom(survivors, size);
          System.arraycopy(from.bytes, at, survivors.bytes, survivors.end, size);
          long to = position(survivors, survivors.end);
          survivors.end += size;
          survivors.live += size;
          RecordFormat.read(from.bytes, at, length, applied);
          applier.moved(applied.stream(), applied.sequence(), position(from, at), to);
          release(position(from, at));
        }
      }
    }
  }

  private Block block(long position) {
    return blocks.get((int) (position >>> 32));
  }

  private static long position(Block block, int at) {
    return (long) block.number << 32 | at;
  }
}
