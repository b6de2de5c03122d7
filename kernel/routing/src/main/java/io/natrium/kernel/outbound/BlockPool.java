package io.natrium.kernel.outbound;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/**
 * Blocks in four sizes, used again. Thread: any; each size has a short lock of its own, taken once
 * per block and not per message.
 *
 * <p>The pool counts what is lent out. Over the budget the connections that hold most are closed,
 * see {@link #overBudget}; that takes a moment, so the pool lends half as much again meanwhile and
 * then refuses, and whoever it refuses is a slow consumer too. To a connection with little pending
 * it lends up to nearly twice the budget, and beyond that from the heap, so that it never suffers
 * for the others. What it holds, lent out or not, stays within that as well. Long before the budget
 * is reached publishers wait for receivers with less pending, and blocks become smaller.
 *
 * <p>Blocks that come back wait for use; those that nobody needed from one {@link #trim} to the
 * next are freed by it.
 */
public final class BlockPool {

  private static final int[] SIZES = {1 << 10, 1 << 12, 1 << 16, 1 << 18};
  static final int SMALL = 1 << 12;
  private static final int LEAST_ON_HEAP = 1 << 8;
  private static final int[] KEPT = {4096, 2048, 1024, 256};

  static final int LARGEST = SIZES.length - 1;

  private static final long COMFORTABLE = 64L << 20;

  /** The largest backlog of a live receiver before its publishers wait. */
  private static final int EASY = 1 << 20;

  private static final int TIGHT = 1 << 16;
  private static final int SCARCE = 1 << 12;

  /** For so many ns a large message waits for the room that others leave by themselves. */
  private static final long ADMISSION_NANOS = 1_000_000_000;

  private final BlockShelf[] shelves = new BlockShelf[SIZES.length];
  private final AtomicLong lent = new AtomicLong();

  private final AtomicLong held = new AtomicLong();

  private final long budget;
  private final long comfortable;
  private final IntFunction<ByteBuffer> memory;

  /** Follows the bytes lent; publishers read it often and it seldom changes. */
  private volatile int patience = EASY;

  /** Since when large messages have waited without an admission. */
  private volatile long waitStart;

  /** The largest of them. Smaller ones that pass it do not end its wait. */
  private volatile long waitingBytes;

  /** When the last one was told to wait. Guarded by this. */
  private long lastRefusal = System.nanoTime() - ADMISSION_NANOS;

  /** The most bytes to hold; lower for a while after the JVM had no more memory. */
  private volatile long ceiling;

  /** Makes an empty pool; connections are closed while more than the budget is lent. */
  public BlockPool(long budget) {
    this(budget, DirectMemory::take);
  }

  /** Makes an empty pool over memory that gives direct buffers, or null if there are none. */
  BlockPool(long budget, IntFunction<ByteBuffer> memory) {
    this.budget = budget;
    this.comfortable = Math.min(COMFORTABLE, budget / 4);
    this.memory = memory;
    this.ceiling = mostHeld();
    for (int i = 0; i < SIZES.length; i++) {
      shelves[i] = new BlockShelf(KEPT[i]);
    }
  }

  /** Bytes that may be lent out before connections are closed. */
  public long budget() {
    return budget;
  }

  /** Nearly twice the budget; others need direct memory too. */
  private long mostHeld() {
    return budget / 8 * 15;
  }

  public boolean overBudget() {
    return lent.get() > budget;
  }

  /** What becomes of a large message whose sender can wait. */
  public enum Admission {
    SEND,
    WAIT,
    /** It waits until the connection with the most pending bytes is closed. */
    SHED
  }

  /**
   * Decides on a large message. It leaves a quarter of the budget to senders that cannot wait. When
   * none was admitted for a second, one may have that quarter, or the place of a slow consumer.
   * After another second, one is admitted in any case.
   *
   * @param now as of {@link System#nanoTime}
   */
  public Admission admit(long bytes, long now) {
    if (lent.get() > Math.max(budget / 8, budget / 4 * 3 - bytes)) {
      return admitWithoutRoom(bytes, now);
    }
    return bytes < waitingBytes ? Admission.SEND : send(now);
  }

  private synchronized Admission admitWithoutRoom(long bytes, long now) {
    if (now - lastRefusal >= ADMISSION_NANOS) {
      waitStart = now; // nobody has been waiting
      waitingBytes = 0;
    }
    waitingBytes = Math.max(waitingBytes, bytes);
    lastRefusal = now;
    long waited = now - waitStart;
    if (waited < ADMISSION_NANOS) {
      return Admission.WAIT;
    }
    return lent.get() + bytes > budget && waited < 2 * ADMISSION_NANOS ? Admission.SHED : send(now);
  }

  private Admission send(long now) {
    waitStart = now;
    waitingBytes = 0;
    return Admission.SEND;
  }

  /**
   * The bytes that a receiver may leave pending before publishers wait; fewer when much is lent.
   */
  int patience() {
    return patience;
  }

  private void follow(long nowLent) {
    int fitting = EASY;
    if (nowLent > comfortable) {
      fitting = nowLent > budget / 2 ? SCARCE : TIGHT;
    }
    if (patience != fitting) {
      patience = fitting;
    }
  }

  public long lent() {
    return lent.get();
  }

  public long held() {
    return held.get();
  }

  /**
   * Takes a block of a size class, or a larger one for {@code least} bytes; null without memory.
   *
   * @param pending bytes that the connection has in blocks already
   */
  Block take(int sizeClass, int least, long pending) {
    boolean isModest = pending + least <= SMALL;
    Block block = take(sizeClass, least, isModest);
    if (block == null && isModest) { // the JVM's direct memory has other users too
      block = new Block(ByteBuffer.allocate(Math.max(least, LEAST_ON_HEAP)), Block.ON_HEAP);
    }
    return block;
  }

  private Block take(int sizeClass, int least, boolean isModest) {
    int wanted = Math.min(sizeClass, largest());
    while (wanted < SIZES.length && SIZES[wanted] < least) {
      wanted++;
    }
    int capacity = wanted == SIZES.length ? least : SIZES[wanted];
    long most = isModest && capacity <= SMALL ? mostHeld() : budget + budget / 2;
    long nowLent = lent.addAndGet(capacity);
    if (nowLent > most) {
      lent.addAndGet(-capacity);
      return null;
    }
    Block block = wanted == SIZES.length ? null : shelves[wanted].take();
    if (block == null) {
      block = make(capacity, wanted == SIZES.length ? -1 : wanted);
    }
    if (block == null) {
      lent.addAndGet(-capacity);
    } else {
      follow(nowLent);
    }
    return block;
  }

  private int largest() {
    return switch (patience) {
      case EASY -> LARGEST;
      case TIGHT -> LARGEST - 1;
      default -> 1;
    };
  }

  private Block make(int capacity, int sizeClass) {
    for (int tries = 0; tries < 2 && reserve(capacity, sizeClass); tries++) {
      ByteBuffer data = memory.apply(capacity);
      if (data != null) {
        return new Block(data, sizeClass);
      }
      // The JVM looks for memory for half a second before it says no: it is not asked for more
      // again for a while. What the pool does not use in other sizes is another matter.
      ceiling = held.addAndGet(-capacity);
    }
    return null;
  }

  private boolean reserve(int capacity, int sizeClass) {
    if (held.addAndGet(capacity) > ceiling) {
      makeRoom(sizeClass);
      if (held.get() > ceiling) {
        held.addAndGet(-capacity);
        return false;
      }
    }
    return true;
  }

  /**
   * Frees unused blocks of other sizes, the largest first, until the pool is within its ceiling.
   */
  private void makeRoom(int sizeClass) {
    if (!DirectMemory.canFree()) {
      return;
    }
    for (int i = LARGEST; i >= 0 && held.get() > ceiling; i--) {
      Block block = i == sizeClass ? null : shelves[i].take();
      while (block != null) {
        free(block);
        block = held.get() > ceiling ? shelves[i].take() : null;
      }
    }
  }

  void give(Block block) {
    if (block.sizeClass == Block.ON_HEAP) {
      return;
    }
    follow(lent.addAndGet(-block.data.capacity()));
    block.reset();
    if (block.sizeClass < 0 || !shelves[block.sizeClass].give(block)) {
      free(block);
    }
  }

  /** Forgets a block that may still be read; the collector frees it. */
  void lose(Block block) {
    if (block.sizeClass == Block.ON_HEAP) {
      return;
    }
    follow(lent.addAndGet(-block.data.capacity()));
    held.addAndGet(-block.data.capacity());
  }

  private void free(Block block) {
    held.addAndGet(-block.data.capacity());
    DirectMemory.free(block.data);
  }

  /** Frees the blocks not needed since the last call. Thread: any, but off the path of messages. */
  public long trim() {
    ceiling = mostHeld();
    if (!DirectMemory.canFree()) {
      return 0;
    }
    long freed = 0;
    for (BlockShelf shelf : shelves) {
      for (int left = shelf.unused(); left > 0; left--) {
        Block block = shelf.take();
        if (block == null) {
          break;
        }
        freed += block.data.capacity();
        free(block);
      }
    }
    return freed;
  }
}
