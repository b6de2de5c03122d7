package io.natrium.schemas;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.natrium.schemas.SchemaReader.Revision;
import io.natrium.schemas.validation.Compilation;
import io.natrium.schemas.validation.SchemaCompiler;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Sessions;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that the streams of one account use on this server. Thread: any; only {@link
 * #current} takes no lock.
 *
 * <p>A schema is read again every two seconds, and is not used once its last read is six seconds
 * old. A put passes this server on its way to the bucket. From then on the former schema is not
 * used, until a read gives the new value or the put has had time to be refused.
 */
final class SchemaCache {

  private static final long TICK_MILLIS = 100;
  private static final long REFRESH_NANOS = SECONDS.toNanos(2);
  private static final long RETRY_NANOS = MILLISECONDS.toNanos(200);
  private static final long LEASE_NANOS = SECONDS.toNanos(6);
  private static final long PUT_NANOS = MILLISECONDS.toNanos(500);
  private static final long IDLE_NANOS = SECONDS.toNanos(60);

  /** Below the two seconds for which most clients wait. */
  private static final long WAIT_NANOS = MILLISECONDS.toNanos(1500);

  private static final int MAX_SCHEMAS = 1000;
  private static final int ENTRY_BYTES = 4 << 10;

  private static final Compilation UNREADABLE =
      new Compilation.Failed("the bucket schemas cannot be read now");
  private static final Compilation NO_ROOM =
      new Compilation.Failed("the server has no room for more schemas of this account");

  private record Lease(Compilation outcome, long endNanos) {}

  private record Put(int hash, long seenNanos) {}

  private static final class Entry {
    final String key;
    volatile @Nullable Lease lease;
    volatile boolean isUsed = true;
    @Nullable Revision revision;
    @Nullable CompletableFuture<Compilation> awaited;
    long awaitedNanos;
    long usedNanos;
    long dueNanos;
    long heapBytes;
    boolean isReading;

    Entry(String key) {
      this.key = key;
    }
  }

  private final Map<String, Entry> entries = new ConcurrentHashMap<>();
  private final Map<String, Put> puts = new HashMap<>();
  private final ScheduledExecutorService timer;
  private final HeapMeter heap;
  private final SchemaBucket bucket;
  private final SchemaReader reader;
  private @Nullable Future<?> ticks;
  private long heapBytes;

  SchemaCache(
      String account,
      Sessions sessions,
      SchemaCompiler compiler,
      Executor worker,
      ScheduledExecutorService timer,
      HeapMeter heap) {
    this.timer = timer;
    this.heap = heap;
    bucket = new SchemaBucket(sessions, account, timer, worker, this::onPut);
    reader = new SchemaReader(bucket::read, compiler, worker);
  }

  /** Runs the long work of this account, one task at a time. */
  Executor worker() {
    return reader.worker();
  }

  /** The schema of a key; null if it has to be {@linkplain #await awaited}. */
  @Nullable Compilation current(String key) {
    Entry entry = entries.get(key);
    Lease lease = entry == null ? null : entry.lease;
    if (entry == null || lease == null || System.nanoTime() - lease.endNanos() > 0) {
      return null;
    }
    if (!entry.isUsed) {
      entry.isUsed = true;
    }
    return lease.outcome();
  }

  /** Gives the schema of a key soon, or why there is none. */
  synchronized CompletableFuture<Compilation> await(String key) {
    Compilation known = current(key);
    if (known != null || (entries.size() >= MAX_SCHEMAS && !entries.containsKey(key))) {
      return CompletableFuture.completedFuture(known == null ? NO_ROOM : known);
    }
    if (ticks == null) {
      ticks = timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, MILLISECONDS);
    }
    Entry entry = entries.computeIfAbsent(key, Entry::new);
    entry.isUsed = true;
    CompletableFuture<Compilation> awaited = entry.awaited;
    if (awaited == null) {
      awaited = new CompletableFuture<>();
      entry.awaited = awaited;
      entry.awaitedNanos = System.nanoTime();
      read(entry);
    }
    return awaited;
  }

  /** Compiles a value that is about to be put, with what the bucket has under other keys. */
  CompletableFuture<Compilation> compile(String key, ByteBuffer value) {
    return new SchemaReader(bucket::readDirectly, reader.compiler(), worker())
        .compile(key, Map.of(key, value))
        .thenApply(Revision::outcome);
  }

  private void read(Entry entry) {
    if (entry.isReading) {
      return;
    }
    entry.isReading = true;
    long start = System.nanoTime();
    Revision former = entry.revision;
    var unused =
        (former == null ? reader.compile(entry.key, Map.of()) : reader.refresh(entry.key, former))
            .whenCompleteAsync((revision, failure) -> onRead(entry, revision, start), timer);
  }

  private synchronized void onRead(Entry entry, @Nullable Revision revision, long start) {
    long now = System.nanoTime();
    entry.isReading = false;
    entry.dueNanos = now + RETRY_NANOS;
    if (revision == null) {
      return;
    }
    if (!count(entry, heapBytes(revision))) {
      count(entry, 0);
      entry.revision = null;
      entry.dueNanos = now + REFRESH_NANOS;
      grant(entry, NO_ROOM, now);
      return;
    }
    entry.revision = revision;
    if (lacksPut(revision, start - PUT_NANOS)) {
      entry.dueNanos = now;
      return;
    }
    if (!lacksPut(revision, start - LEASE_NANOS)) { // else its commit may just be slow
      entry.dueNanos = now + REFRESH_NANOS;
    }
    grant(entry, revision.outcome(), start);
  }

  private static long heapBytes(Revision revision) {
    return ENTRY_BYTES
        + (revision.outcome() instanceof Compilation.Compiled(var schema)
            ? schema.heapBytes()
            : revision.values().values().stream().mapToLong(ByteBuffer::remaining).sum());
  }

  /** Sets the heap of an entry; false if the account would have more than its share. */
  private boolean count(Entry entry, long bytes) {
    long more = bytes - entry.heapBytes;
    if (more > 0 && !HeapMeter.isFair(heapBytes + more, heap.free() - more)) {
      return false;
    }
    heap.add(more);
    heapBytes += more;
    entry.heapBytes = bytes;
    return true;
  }

  /** Whether a put that was seen after a time has another value than the revision. */
  private boolean lacksPut(Revision revision, long sinceNanos) {
    return revision.values().entrySet().stream()
        .anyMatch(
            value -> {
              Put put = puts.get(value.getKey());
              return put != null
                  && put.seenNanos() - sinceNanos > 0
                  && put.hash() != value.getValue().hashCode();
            });
  }

  private static void grant(Entry entry, Compilation outcome, long fromNanos) {
    entry.lease = new Lease(outcome, fromNanos + LEASE_NANOS);
    CompletableFuture<Compilation> awaited = entry.awaited;
    entry.awaited = null;
    if (awaited != null) {
      awaited.complete(outcome);
    }
  }

  private void onPut(String key, ByteBuffer value) {
    if (value.remaining() <= SchemaCompiler.MAX_BYTES) {
      onPut(key, new Put(value.hashCode(), System.nanoTime()));
    }
  }

  private synchronized void onPut(String key, Put put) {
    if (puts.size() < MAX_SCHEMAS || entries.containsKey(key)) {
      puts.put(key, put);
    }
    for (Entry entry : entries.values()) {
      if (entry.revision != null && entry.revision.values().containsKey(key)) {
        entry.lease = null;
        entry.dueNanos = put.seenNanos();
      }
    }
  }

  private void tick() {
    if (maintain(System.nanoTime())) {
      bucket.disconnect();
    }
  }

  /** True if the cache has become idle. */
  private synchronized boolean maintain(long now) {
    puts.values().removeIf(put -> now - put.seenNanos() > LEASE_NANOS);
    for (Iterator<Entry> each = entries.values().iterator(); each.hasNext(); ) {
      Entry entry = each.next();
      if (entry.isUsed) {
        entry.isUsed = false;
        entry.usedNanos = now;
      }
      if (entry.awaited != null && now - entry.awaitedNanos > WAIT_NANOS) {
        grant(entry, UNREADABLE, now);
      }
      if (now - entry.usedNanos > IDLE_NANOS && !entry.isReading) {
        count(entry, 0);
        each.remove();
      } else if (now - entry.dueNanos >= 0) {
        read(entry);
      }
    }
    if (!entries.isEmpty() || ticks == null) {
      return false;
    }
    ticks.cancel(false);
    ticks = null;
    return true;
  }
}
