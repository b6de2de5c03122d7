package io.natrium.spi.memory;

import io.natrium.spi.Preview;

/**
 * A bound on a single thing, such as one message or one answer, that follows from the budget. What
 * may exist many times is counted by a {@link HeapMeter} instead.
 *
 * <p>Plugins derive their own from {@link MemoryBudget#total}. The deprecated caps remain for
 * compiled code.
 */
@Preview
public enum HeapCap {
  /** The match results of one event loop for one account. */
  @Deprecated
  MATCH_CACHE(64),
  /** The spare input arrays of one event loop. */
  @Deprecated
  SPARE_ARRAYS(128),
  /** The accounts that are relayed without being loaded, or those that one link may name. */
  UNLOADED_ACCOUNTS(8),
  /** The list of closed connections. */
  CLOSED_CONNECTIONS(32),
  /** One message of a client. */
  CLIENT_MESSAGE(3),
  /** One monitoring document. */
  DOCUMENT(32, 4, 256),
  /** JetStream's metrics in one page. */
  @Deprecated
  METRICS(10, 0, 512),
  /** The memory streams within {@link HeapShare#STREAMS}. */
  @Deprecated
  MEMORY_STREAMS(2),
  /** One message on its way to a stream, or one file of a backup. */
  @Deprecated
  STREAM_MESSAGE(8, 0, 1024),
  /** Reply subjects of publishers who will be told that too much waits. */
  @Deprecated
  REFUSALS(64, 0, 4),
  /** Records that are not applied yet. */
  @Deprecated
  IN_FLIGHT(32, 0, 8),
  /** Blocks of the local store. */
  @Deprecated
  BLOCK_CACHE(16, 0, 64),
  /** The indexes of chunks, within {@link HeapShare#STREAMS}. */
  @Deprecated
  INDEX_CACHE(24),
  /** Blocks of archives. */
  @Deprecated
  ARCHIVE_CACHE(12, 0, 64),
  /** One chunk that is uploaded to an archive. */
  @Deprecated
  ARCHIVE_CHUNK(40),
  /** One page of subjects, or one list of deleted sequences. */
  @Deprecated
  LISTING(128, 0, 32),
  /** Deliveries that wait for a quorum. */
  @Deprecated
  HELD_DELIVERIES(64, 0, 32),
  /** Raft entries that are kept for followers. */
  @Deprecated
  RAFT_ENTRIES(16, 0, 64),
  /** What Raft peers have sent and the shards have not taken. */
  @Deprecated
  RAFT_BACKLOG(24, 0, 128),
  /** One piece of a Raft snapshot. */
  @Deprecated
  SNAPSHOT_PIECE(128, 0, 2),
  /** The definitions of a cluster's durable consumers. */
  @Deprecated
  CONSUMER_CATALOG(32, 0, 16);

  private final int divisor;
  private final long min;
  private final long max;

  HeapCap(int divisor) {
    this(divisor, 0, Integer.MAX_VALUE);
  }

  HeapCap(int divisor, long minMib, long maxMib) {
    this.divisor = divisor;
    min = minMib << 20;
    max = maxMib << 20;
  }

  /** Its bytes, of a budget of so many. */
  public long of(long heap) {
    return Math.max(min, Math.min(max, heap / divisor));
  }
}
