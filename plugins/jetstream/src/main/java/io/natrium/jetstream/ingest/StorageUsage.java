package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.spi.memory.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;

/** What the streams of an account take, and may take, as part of the server. Thread: any. */
public final class StorageUsage {

  /** Which bytes of this server count against a limit. */
  public enum Billing {
    /** All, once. */
    TOTAL,
    /** All, once for each replica of their stream. */
    EACH_REPLICA,
    /** Those of the streams with as many replicas. */
    BY_TIER
  }

  private static final long REFRESH_NANOS = 250_000_000;
  private static final int MOST_REPLICAS = 5;

  /** The tier of orphans, which take room on the server and are not billed to their account. */
  private static final int UNBILLED = 0;

  private final StorageUsage server;
  private final ToLongBiFunction<Storage, Integer> limits;
  private final HeapBudget heap;
  private final AtomicLong memory = new AtomicLong();
  private final AtomicLong storage = new AtomicLong();
  private final AtomicLong unbilledFileBytes = new AtomicLong();
  private final AtomicLongArray most = new AtomicLongArray(2 * MOST_REPLICAS);
  private final AtomicLongArray byTier = new AtomicLongArray(2 * MOST_REPLICAS);
  private final Supplier<Billing> billings;
  private volatile Billing billing = Billing.TOTAL;
  private volatile long checked;

  /** The usage of all accounts. */
  public StorageUsage(MemoryBudget memory, ToLongBiFunction<Storage, Integer> limits) {
    server = null;
    this.limits = limits;
    billings = () -> Billing.TOTAL;
    heap = new HeapBudget(memory);
  }

  /**
   * The usage of one account.
   *
   * @param server the usage of all accounts
   * @param limits most bytes of a kind for a stream with a number of replicas, -1 for any number;
   *     asked four times a second, and before a rejection
   */
  public StorageUsage(StorageUsage server, ToLongBiFunction<Storage, Integer> limits) {
    this(server, limits, () -> Billing.TOTAL);
  }

  public StorageUsage(
      StorageUsage server, ToLongBiFunction<Storage, Integer> limits, Supplier<Billing> billings) {
    this.billings = billings;
    this.server = server;
    this.limits = limits;
    heap = server.heap;
  }

  /** The heap of all accounts. */
  public HeapBudget heap() {
    return heap;
  }

  private AtomicLong of(Storage kind) {
    return kind == Storage.MEMORY ? memory : storage;
  }

  /** Bytes in use. */
  public long get(Storage kind) {
    return of(kind).get();
  }

  /** Bytes in use by streams with a number of replicas. */
  public long get(Storage kind, int replicas) {
    return byTier.get(slot(kind, replicas));
  }

  /** Where the bytes of a stream count. */
  public static int tierOf(StreamConfig stream) {
    return OrphanConfig.isOrphan(stream.name())
        ? UNBILLED
        : Math.max(1, Math.min(MOST_REPLICAS, stream.numReplicas()));
  }

  /** Counts bytes that come, or go if there are fewer than none. */
  public void add(Storage kind, int tier, long bytes) {
    if (bytes != 0) {
      if (server != null && tier != UNBILLED) {
        byTier.addAndGet(slot(kind, tier), bytes);
      }
      of(kind).addAndGet(bytes);
      if (server != null) {
        server.add(kind, tier, bytes);
      }
    }
  }

  /** Counts bytes on the disk that belong to no message, against the limit of the server only. */
  public void addUnbilledFileBytes(long bytes) {
    (server == null ? this : server).unbilledFileBytes.addAndGet(bytes);
  }

  /**
   * Why there is no room for more bytes, null if there is.
   *
   * @param now the time of the shard
   */
  ApiError problem(StreamConfig stream, long bytes, long now) {
    if (server != null && server.isOver(stream, 0, now)) {
      return ErrorCode.INSUFFICIENT_RESOURCES.with();
    }
    return isOver(stream, bytes, now) && isOverCurrentLimit(stream, bytes)
        ? ErrorCode.ACCOUNT_RESOURCES_EXCEEDED.with()
        : null;
  }

  /** A replica that arrives here raises the usage and this server's share of the limit alike. */
  private boolean isOverCurrentLimit(StreamConfig stream, long bytes) {
    long used = used(stream, bytes);
    long limit = limits.applyAsLong(stream.storage(), Math.max(1, stream.numReplicas()));
    most.set(slot(stream.storage(), stream.numReplicas()), limit);
    return limit >= 0 && used > limit;
  }

  /** Whether three quarters are in use of what a stream's account or its server may store. */
  public boolean isCrowded(StreamConfig stream, long now) {
    long limit = limit(stream, now);
    return limit >= 0 && used(stream, 0) > limit / 4 * 3
        || server != null && server.isCrowded(stream, now);
  }

  /** Bytes that a stream may still store within the limits of its account and its server. */
  long free(StreamConfig stream, long now) {
    long limit = limit(stream, now);
    int copies = billing == Billing.EACH_REPLICA ? Math.max(1, stream.numReplicas()) : 1;
    long own = limit < 0 ? Long.MAX_VALUE : Math.max(0, limit - used(stream, 0)) / copies;
    return server == null ? own : Math.min(own, server.free(stream, now));
  }

  private boolean isOver(StreamConfig stream, long bytes, long now) {
    long limit = limit(stream, now);
    return limit >= 0 && used(stream, bytes) > limit;
  }

  private long limit(StreamConfig stream, long now) {
    if (now - checked > REFRESH_NANOS) {
      for (int replicas = 1; replicas <= MOST_REPLICAS; replicas++) {
        most.set(slot(Storage.MEMORY, replicas), limits.applyAsLong(Storage.MEMORY, replicas));
        most.set(slot(Storage.FILE, replicas), limits.applyAsLong(Storage.FILE, replicas));
      }
      billing = billings.get();
      checked = now;
    }
    return most.get(slot(stream.storage(), stream.numReplicas()));
  }

  private long used(StreamConfig stream, long more) {
    long unbilled = stream.storage() == Storage.FILE ? unbilledFileBytes.get() : 0;
    return billed(stream.storage(), stream.numReplicas(), more) + unbilled;
  }

  /** What counts against the limit once a stream has taken more bytes. */
  private long billed(Storage kind, int replicas, long more) {
    Billing now = billing;
    if (now != Billing.EACH_REPLICA) {
      return more + (now == Billing.TOTAL ? get(kind) : get(kind, replicas));
    }
    long sum = more * replicas;
    for (int tier = 1; tier <= MOST_REPLICAS; tier++) {
      sum += get(kind, tier) * tier;
    }
    return sum;
  }

  private static int slot(Storage kind, int replicas) {
    return (kind == Storage.MEMORY ? 0 : MOST_REPLICAS) + Math.max(0, replicas - 1);
  }
}
