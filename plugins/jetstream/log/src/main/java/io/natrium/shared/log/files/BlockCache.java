package io.natrium.shared.log.files;

import io.natrium.shared.log.ArrayPool;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.util.concurrent.Executor;

/**
 * Parts of segments and chunks in memory; the least recently used go first. Owner: the log's
 * thread.
 */
public final class BlockCache {

  /** Heap that an entry takes beside its array, roughly. */
  private static final int OVERHEAD = 128;

  private static final byte[] NO_ARRAY = {};

  /** With less, readers would evict the blocks of others before those have read them. */
  private static final long MIN_CAPACITY = 1 << 20;

  private static final int FIRST_COPY = 4 << 10;
  private static final int MAX_KEPT_COPY = 2 << 20;

  /** Something in the cache. */
  public abstract static class Entry {
    private Entry older = this;
    private Entry newer = this;
    private byte[] array = NO_ARRAY;
    private long cost;

    /** Takes the entry out of the place where readers find it. */
    protected abstract void evicted();
  }

  private final long minCapacity;
  private final long maxCapacity;
  private final HeapMeter meter;
  private final ArrayPool arrays;

  /** Between the newest and the oldest entry of a ring. */
  private final Entry head =
      new Entry() {
        @Override
        protected void evicted() {
          throw new IllegalStateException("The head is no entry");
        }
      };

  /** The last message that was read. */
  private byte[] copy = new byte[FIRST_COPY];

  private long size;

  /**
   * Makes a cache of so many bytes, which has fewer while the memory budget is short.
   *
   * @param memory a scope that ends with the cache
   * @param owner runs tasks on the log's thread
   */
  public BlockCache(long capacity, MemoryBudget memory, Executor owner) {
    maxCapacity = capacity;
    minCapacity = Math.min(capacity, MIN_CAPACITY);
    meter = memory.meter("block_cache", HeapMeter.Kind.CACHE, capacity + capacity / 8);
    arrays = new ArrayPool(capacity / 8, meter);
    meter.onExcess(() -> owner.execute(this::giveWay));
  }

  /** Bytes that entries may have now. A ninth of the share is for spare arrays. */
  public long capacity() {
    long limit = meter.limit();
    return limit == meter.max() ? maxCapacity : Math.max(minCapacity, limit / 9 * 8);
  }

  private void giveWay() {
    makeRoom(0);
    arrays.clear();
  }

  /** Where arrays for entries come from. */
  public ArrayPool arrays() {
    return arrays;
  }

  /** Adds an entry, even one that is larger than the cache. Its array is used again after it. */
  public void add(Entry entry, byte[] array) {
    makeRoom(array.length);
    entry.array = array;
    addBeside(entry, array.length);
  }

  public void makeRoom(long bytes) {
    long capacity = capacity();
    while (size + bytes > capacity && head.newer != head) {
      remove(head.newer);
    }
  }

  /** Adds an entry without an array, and evicts nothing. */
  public void addBeside(Entry entry, long bytes) {
    entry.cost = OVERHEAD + bytes;
    size += entry.cost;
    meter.add(entry.cost);
    link(entry);
  }

  public void touch(Entry entry) {
    if (head.older != entry) {
      unlink(entry);
      link(entry);
    }
  }

  /**
   * Touches a block and then its table. Doing so for each message would make them swap places
   * twice.
   */
  public void touch(Entry first, Entry second) {
    if (head.older != second || second.older != first) {
      touch(first);
      touch(second);
    }
  }

  /**
   * Points a message that lies in an entry at a copy, which lasts until the next call. Streams and
   * consumers keep their flyweights, and each would keep an array alive that the cache has given
   * up.
   */
  public void copyOut(Message message) {
    int subject = message.subjectLength();
    int head = subject + message.headerLength();
    int length = head + message.payloadLength();
    if (copy.length < length || copy.length > MAX_KEPT_COPY && length <= MAX_KEPT_COPY) {
      int rounded = Integer.highestOneBit(Math.max(FIRST_COPY, length) - 1) * 2;
      copy = new byte[length > MAX_KEPT_COPY ? length : rounded];
    }
    // In a record and in a block, subject, headers and payload follow each other.
    System.arraycopy(message.buffer(), message.subjectOffset(), copy, 0, length);
    message
        .wrap(copy)
        .subject(0, subject)
        .headers(subject, head - subject)
        .payload(head, length - head);
  }

  /** Has {@link #copyOut} go on with another array, and returns the former one. */
  public byte[] exchangeCopy(byte[] other) {
    byte[] former = copy;
    copy = other;
    return former;
  }

  public void remove(Entry entry) {
    unlink(entry);
    size -= entry.cost;
    meter.add(-entry.cost);
    arrays.give(entry.array);
    // Whoever still holds the entry would keep all that were evicted after it, with their arrays.
    entry.older = entry;
    entry.newer = entry;
    entry.array = NO_ARRAY;
    entry.evicted();
  }

  private void link(Entry entry) {
    entry.older = head.older;
    entry.newer = head;
    head.older.newer = entry;
    head.older = entry;
  }

  private static void unlink(Entry entry) {
    entry.older.newer = entry.newer;
    entry.newer.older = entry.older;
  }
}
