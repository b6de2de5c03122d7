package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/** What the streams of an account take, and may take, as part of the server. Thread: any. */
final class StorageUsage {

  private static final long SECOND = 1_000_000_000;

  private final StorageUsage server;
  private final ToLongFunction<Storage> limits;
  private final HeapBudget heap;
  private final AtomicLong memory = new AtomicLong();
  private final AtomicLong storage = new AtomicLong();
  private volatile long mostMemory;
  private volatile long mostStorage;
  private volatile long checked;

  /**
   * Nothing is in use.
   *
   * @param server the usage of all accounts, null for that itself
   * @param limits most bytes of a kind, -1 for any number; asked once a second
   */
  StorageUsage(StorageUsage server, ToLongFunction<Storage> limits) {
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
  ApiError problem(Storage kind, long bytes, long now) {
    if (heap.isSpent(kind) || server != null && server.isOver(kind, 0, now)) {
      return ErrorCode.INSUFFICIENT_RESOURCES.with();
    }
    return isOver(kind, bytes, now) ? ErrorCode.ACCOUNT_RESOURCES_EXCEEDED.with() : null;
  }

  private boolean isOver(Storage kind, long bytes, long now) {
    if (now - checked > SECOND) {
      checked = now;
      mostMemory = limits.applyAsLong(Storage.MEMORY);
      mostStorage = limits.applyAsLong(Storage.FILE);
    }
    long most = kind == Storage.MEMORY ? mostMemory : mostStorage;
    return most >= 0 && get(kind) > most - bytes;
  }
}
