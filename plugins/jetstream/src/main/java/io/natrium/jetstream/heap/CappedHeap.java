package io.natrium.jetstream.heap;

/** A cache, a buffer or a single answer whose max size follows from the memory budget. */
public enum CappedHeap {
  /** The memory streams within {@link CountedHeap#STREAMS}. */
  MEMORY_STREAMS(2),
  /** One file of a backup. */
  BACKUP_FILE(8, 1024),
  /** The message of a get, which may have been stored under a larger heap. */
  FETCHED_MESSAGE(8, 1024),
  /** Reply subjects of publishers who will be told that too much waits. */
  REFUSALS(64, 4),
  /** Records that are not applied yet. */
  IN_FLIGHT(32, 8),
  /** Blocks of the local store. */
  BLOCK_CACHE(16, 64),
  /** The indexes of chunks, within {@link CountedHeap#STREAMS}. */
  INDEX_CACHE(24),

  /** One chunk that is uploaded to an archive. */
  ARCHIVE_CHUNK(40),
  /** One page of subjects, or one list of deleted sequences. */
  LISTING(128, 32),
  /** Deliveries that wait for a quorum. */
  HELD_DELIVERIES(64, 32),
  /** The definitions of a cluster's durable consumers. */
  CONSUMER_CATALOG(32, 16);

  private final int divisor;
  private final long max;

  CappedHeap(int divisor) {
    this(divisor, Integer.MAX_VALUE);
  }

  CappedHeap(int divisor, long maxMib) {
    this.divisor = divisor;
    max = maxMib << 20;
  }

  /** Its bytes, of a budget of so many. */
  public long of(long heap) {
    return Math.min(max, heap / divisor);
  }

  /** Its bytes in one of so many shards. They divide the heap, and the max is for each. */
  public long ofShard(long heap, int shards) {
    return of(heap / shards);
  }
}
