package io.natrium.shared.log;

/**
 * Parts of segments and chunks in memory; the least recently used go first. Owner: the log's
 * thread.
 */
final class BlockCache {

  /** Heap that an entry takes beside its array, roughly. */
  private static final int OVERHEAD = 128;

  /** Something in the cache. */
  abstract static class Entry {
    private Entry older = this;
    private Entry newer = this;
    private byte[] array = {};
    private long cost;

    /** Takes the entry out of the place where readers find it. */
    abstract void evicted();
  }

  private final long capacity;
  private final ArrayPool arrays;

  /** Between the newest and the oldest entry of a ring. */
  private final Entry head =
      new Entry() {
        @Override
        void evicted() {
          throw new IllegalStateException("The head is no entry");
        }
      };

  /** The entry that the last record was read from, which may still point at its array. */
  private Entry lent = head;

  private long size;

  BlockCache(long capacity) {
    this.capacity = capacity;
    arrays = new ArrayPool(capacity / 8);
  }

  long capacity() {
    return capacity;
  }

  /** Where arrays for entries come from. */
  ArrayPool arrays() {
    return arrays;
  }

  /** Adds an entry, even one that is larger than the cache. Its array is used again after it. */
  void add(Entry entry, byte[] array) {
    makeRoom(array.length);
    entry.array = array;
    addBeside(entry, array.length);
  }

  void makeRoom(long bytes) {
    while (size + bytes > capacity && head.newer != head) {
      remove(head.newer);
    }
  }

  /** Adds an entry without an array, and evicts nothing. */
  void addBeside(Entry entry, long bytes) {
    entry.cost = OVERHEAD + bytes;
    size += entry.cost;
    link(entry);
  }

  void touch(Entry entry) {
    if (head.older != entry) {
      unlink(entry);
      link(entry);
    }
  }

  /** Notes that a record points at the array of an entry until the next read. */
  void lend(Entry entry) {
    lent = entry;
  }

  void remove(Entry entry) {
    unlink(entry);
    size -= entry.cost;
    if (entry != lent) {
      arrays.give(entry.array);
    }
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
