package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.ToLongBiFunction;

/** What the streams of an account take, and may take, as part of the server. Thread: any. */
final class StorageUsage {

  private static final long SECOND = 1_000_000_000;
  private static final int MOST_REPLICAS = 5;

  private final StorageUsage server;
  private final ToLongBiFunction<Storage, Integer> limits;
  private final HeapBudget heap;
  private final AtomicLong memory = new AtomicLong();
  private final AtomicLong storage = new AtomicLong();
  private final AtomicLongArray most = new AtomicLongArray(2 * MOST_REPLICAS);
  private volatile long checked;

  /**
   * Nothing is in use.
   *
   * @param server the usage of all accounts, null for that itself
   * @param limits most bytes of a kind for a stream with a number of replicas, -1 for any number;
   *     asked once a second
   */
  StorageUsage(StorageUsage server, ToLongBiFunction<Storage, Integer> limits) {
    this.server = server;
    this.limits = limits;
    heap = server == null ? new HeapBudget(Runtime.getRuntime().maxMemory()) : server.heap;
  }

  /** The heap of all accounts. */
  HeapBudget heap() {
    return heap;
  }

  private AtomicLong of(Storage kind) {
    return kind == Storage.MEMORY ? memory : storage;
  }

  /** Bytes in use. */
  long get(Storage kind) {
    return of(kind).get();
  }

  /** Counts bytes that come, or go if there are fewer than none. */
  void add(Storage kind, long bytes) {
    if (bytes != 0) {
      of(kind).addAndGet(bytes);
      if (server != null) {
        server.add(kind, bytes);
      }
    }
  }

  /**
   * Why there is no room for more bytes, null if there is.
   *
   * @param now ns since 1970
   */
  ApiError problem(StreamConfig stream, long bytes, long now) {
    if (heap.isSpent(stream.storage()) || server != null && server.isOver(stream, 0, now)) {
      return ErrorCode.INSUFFICIENT_RESOURCES.with();
    }
    return isOver(stream, bytes, now) ? ErrorCode.ACCOUNT_RESOURCES_EXCEEDED.with() : null;
  }

  private boolean isOver(StreamConfig stream, long bytes, long now) {
    if (now - checked > SECOND) {
      for (int replicas = 1; replicas <= MOST_REPLICAS; replicas++) {
        most.set(slot(Storage.MEMORY, replicas), limits.applyAsLong(Storage.MEMORY, replicas));
        most.set(slot(Storage.FILE, replicas), limits.applyAsLong(Storage.FILE, replicas));
      }
      checked = now;
    }
    long limit = most.get(slot(stream.storage(), stream.numReplicas()));
    return limit >= 0 && get(stream.storage()) > limit - bytes;
  }

  private static int slot(Storage kind, int replicas) {
    return (kind == Storage.MEMORY ? 0 : MOST_REPLICAS) + Math.max(0, replicas - 1);
  }
}
