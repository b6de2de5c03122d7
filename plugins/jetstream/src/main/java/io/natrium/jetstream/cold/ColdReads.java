package io.natrium.jetstream.cold;

import io.natrium.jetstream.heap.CachedHeap;
import io.natrium.shared.log.ArrayPool;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.chunk.ChunkMessage;
import io.natrium.shared.log.chunk.CorruptChunkException;
import io.natrium.shared.log.chunk.MessageBlock;
import io.natrium.shared.log.chunk.Spans;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cache of archived messages for the streams of a shard. A miss fetches one {@linkplain Spans
 * span} with one request. A reader that goes on from span to span is read ahead of, also into the
 * next chunk, with several spans in a request. Nothing here waits for an archive. Owner: the shard.
 */
public final class ColdReads {
  /** For so long reads of a span fail without another request. */
  private static final long FAILURE_MILLIS = 500;

  /** A span leaves when nobody has read it for about so long. */
  private static final long IDLE_MILLIS = 15_000;

  /** With less, readers would evict the spans of others before those have read them. */
  private static final long MIN_CAPACITY = 4L * Spans.BYTES;

  private static final int MAX_AHEAD = 64;

  /** Spans in one request at most. A request costs as much CPU time as a megabyte does. */
  private static final int MAX_RUN = 4;

  /** The time between two checks of the reads that have no answer. */
  private static final long CHECK_MILLIS = 250;

  /** A read is overdue at its second check. */
  private static final long OVERDUE_MILLIS = 2 * CHECK_MILLIS;

  /** A request fails if those before it hold it up for so long. */
  private static final long MAX_QUEUED_MILLIS = 60_000;

  /** The reads from one archive. They wait for those of no other. */
  private static final class Lane {
    final String archive;

    /** The requests that wait, each for spans that follow each other in one chunk. */
    final ArrayDeque<List<Span>> queued = new ArrayDeque<>();

    /** The spans that are queued or in flight. */
    final Set<Span> pending = new LinkedHashSet<>();

    long inFlight;

    /** Whether a read is overdue, and none has succeeded since the last check. */
    boolean isStalled;

    Lane(String archive) {
      this.archive = archive;
    }
  }

  private static final class Span implements ArchiveRead {
    final Lane lane;
    final Catalog catalog;
    final ArchivedChunk chunk;
    final int number;
    final List<Runnable> waiting = new ArrayList<>(1);

    /** Empty until it is loaded, and after a failure. */
    List<MessageBlock> blocks = List.of();

    /** The block that was read last. */
    int recent;

    /** Bytes of heap; a guess until it is loaded. */
    long cost;

    /** How many spans in a row were read up to this one; 0 until it is read. */
    int streak;

    long waitedMillis;
    boolean isDone;
    boolean isIdle;

    Span(Lane lane, Catalog catalog, ArchivedChunk chunk, int number) {
      this.lane = lane;
      this.catalog = catalog;
      this.chunk = chunk;
      this.number = number;
      cost = Math.max(Spans.BYTES, chunk.spans.length(number));
    }

    @Override
    public String archive() {
      return lane.archive;
    }

    @Override
    public long millis() {
      return waitedMillis;
    }

    @Override
    public boolean isStalled() {
      return !isDone && (lane.isStalled || waitedMillis >= OVERDUE_MILLIS);
    }

    boolean has(ArchivedChunk of, int ordinal) {
      return chunk == of
          && chunk.spans.first(number) <= ordinal
          && ordinal < chunk.spans.first(number + 1);
    }

    int end() {
      return chunk.spans.offset(number + 1);
    }

    Key key() {
      return new Key(chunk, number);
    }
  }

  private record Key(ArchivedChunk chunk, int span) {}

  private final Buckets buckets;
  private final Executor shard;
  private final HeapMeter meter;

  /** The blocks live long enough to be promoted, so as garbage they would need full collections. */
  private final ArrayPool arrays;

  /** Spans that are read ahead with one request; several requests fit into half of the cache. */
  private final int run;

  /** The least recently used first. */
  private final Map<Key, Span> spans = new LinkedHashMap<>(16, 0.75f, true);

  /** By the name of the archive. */
  private final Map<String, Lane> lanes = new LinkedHashMap<>();

  private final ChunkMessage found = new ChunkMessage();
  private @Nullable Span recent;

  /** Bytes of the spans that are loaded, of those that are coming, and of the unread loaded. */
  private long size;

  private long inFlight;
  private long unread;
  private boolean isTidyScheduled;
  private boolean isCheckScheduled;

  /** Makes the cache of one of so many shards. */
  public ColdReads(Buckets buckets, Executor shard, int shards, MemoryBudget memory) {
    this.buckets = buckets;
    this.shard = shard;
    long most = Math.max(MIN_CAPACITY, CachedHeap.ARCHIVE_CACHE.ofShard(memory.total(), shards));
    meter = CachedHeap.ARCHIVE_CACHE.meterOf(memory, most + most / 4);
    arrays = new ArrayPool(most / 4, meter);
    run = (int) Math.max(1, Math.min(MAX_RUN, most / 10 / Spans.BYTES));
    meter.onExcess(() -> shard.execute(this::giveWay));
  }

  /** Bytes for spans. A fifth of the share is for spare arrays. */
  private long capacity() {
    return Math.max(MIN_CAPACITY, meter.limit() / 5 * 4);
  }

  private void giveWay() {
    makeRoom(0);
    arrays.clear();
  }

  private void makeRoom(long bytes) {
    long most = capacity() - bytes;
    if (size > most) {
      for (Span oldest : List.copyOf(spans.values())) {
        if (size > most && !oldest.blocks.isEmpty()) {
          remove(oldest);
        }
      }
    }
  }

  Buckets buckets() {
    return buckets;
  }

  void later(long millis, Runnable task) {
    buckets.later(millis, () -> shard.execute(task));
  }

  <T> void onShard(CompletionStage<T> stage, Consumer<T> then, Consumer<Throwable> otherwise) {
    stage.whenComplete(
        (result, failure) ->
            shard.execute(
                failure == null ? () -> then.accept(result) : () -> otherwise.accept(failure)));
  }

  private @Nullable Span find(ArchivedChunk chunk, int ordinal) {
    if (recent == null || !recent.has(chunk, ordinal)) {
      recent = spans.get(new Key(chunk, chunk.spans.of(ordinal)));
    }
    return recent;
  }

  boolean isCached(ArchivedChunk chunk, int ordinal) {
    Span span = find(chunk, ordinal);
    return span != null && !span.blocks.isEmpty();
  }

  boolean load(Catalog catalog, long position, Runnable whenLoaded) {
    Span span = want(catalog, position);
    if (!span.isDone) {
      span.waiting.add(whenLoaded);
    }
    return span.isDone;
  }

  /** The read that {@link Catalog#load} has just left a reader waiting for. */
  public static ArchiveRead pending(Catalog catalog, long position) {
    return catalog.reads().want(catalog, position);
  }

  boolean read(Catalog catalog, long position, Record into) {
    Span span = want(catalog, position);
    if (span.blocks.isEmpty()) {
      return false;
    }
    int ordinal = Catalog.ordinal(position);
    while (ordinal < span.blocks.get(span.recent).first()) {
      span.recent--;
    }
    while (ordinal >= span.blocks.get(span.recent).limit()) {
      span.recent++;
    }
    span.blocks.get(span.recent).read(ordinal, found);
    into.set(RecordType.MESSAGE, into.stream(), found.sequence(), found.time());
    into.with(found.message());
    return true;
  }

  private Span want(Catalog catalog, long position) {
    ArchivedChunk chunk = catalog.at(position);
    int ordinal = Catalog.ordinal(position);
    Span span = find(chunk, ordinal);
    if (span == null) {
      span = request(catalog, new Key(chunk, chunk.spans.of(ordinal)), 1).get(0);
    }
    span.isIdle = false;
    if (span.streak == 0) {
      unread -= span.blocks.isEmpty() ? 0 : span.cost;
      Key before = neighbour(catalog, span.key(), -1);
      Span former = before == null ? null : spans.get(before);
      span.streak = former == null ? 1 : Math.min(MAX_AHEAD, former.streak + 1);
      readAhead(span);
    }
    return span;
  }

  private static @Nullable Key neighbour(Catalog catalog, Key of, int step) {
    int number = of.span() + step;
    if (number >= 0 && number < of.chunk().spans.size()) {
      return new Key(of.chunk(), number);
    }
    ArchivedChunk other =
        step > 0 ? catalog.chunks().higher(of.chunk()) : catalog.chunks().lower(of.chunk());
    return other == null ? null : new Key(other, step > 0 ? 0 : other.spans.size() - 1);
  }

  /** What is read ahead takes half of the cache at most, so that it stays until its turn. */
  private void readAhead(Span current) {
    Key next = neighbour(current.catalog, current.key(), 1);
    for (int left = Math.min(MAX_AHEAD, 4 * (current.streak - 1));
        left > 0 && next != null && unread + (long) run * Spans.BYTES <= room(current.lane);
        left--) {
      if (!spans.containsKey(next)) {
        request(current.catalog, next, run);
      }
      next = neighbour(current.catalog, next, 1);
    }
  }

  /** Requests a span, and those behind it in its chunk up to a max or to one that is there. */
  private List<Span> request(Catalog catalog, Key first, int max) {
    List<Span> wanted = new ArrayList<>(max);
    ArchivedChunk chunk = first.chunk();
    Lane lane = lanes.computeIfAbsent(catalog.archiveOf(chunk.object()), Lane::new);
    int end = Math.min(first.span() + max, chunk.spans.size());
    long bytes = 0;
    for (int number = first.span(); number < end && bytes < (long) max * Spans.BYTES; number++) {
      Span span = new Span(lane, catalog, chunk, number);
      if (spans.putIfAbsent(span.key(), span) != null) {
        break;
      }
      wanted.add(span);
      bytes += span.cost;
    }
    lane.pending.addAll(wanted);
    lane.queued.add(wanted);
    start(lane);
    checkLater();
    return wanted;
  }

  /** Bytes that an archive may still request. It gets half of the cache that the others leave. */
  private long room(Lane lane) {
    return (capacity() - (inFlight - lane.inFlight)) / 2 - lane.inFlight;
  }

  private void start(Lane lane) {
    while (!lane.queued.isEmpty() && (lane.inFlight == 0 || room(lane) > 0)) {
      fetch(lane.queued.remove());
    }
  }

  private void countInFlight(Lane lane, long bytes) {
    lane.inFlight += bytes;
    inFlight += bytes;
  }

  /** Each span is decoded by itself, so that damage in one does not take the others. */
  private void fetch(List<Span> wanted) {
    Span first = wanted.get(0);
    ChunkObject object = first.chunk.object();
    Spans all = first.chunk.spans;
    int offset = all.offset(first.number);
    int length = all.offset(first.number + wanted.size()) - offset;
    wanted.forEach(span -> countInFlight(span.lane, span.cost));
    CompletableFuture<byte[]> stored = buckets.get(first.archive(), name(first), offset, length);
    for (Span span : wanted) {
      int from = all.offset(span.number) - offset;
      onShard(
          stored.thenCompose(bytes -> buckets.work(() -> decode(span, object, bytes, from))),
          blocks -> loaded(span, blocks),
          failure -> failed(span, failure, wanted.size() == 1));
    }
  }

  /** On a worker. */
  private List<MessageBlock> decode(Span span, ChunkObject object, byte[] stored, int from)
      throws IOException {
    return span.chunk.spans.decode(
        span.number, stored, from, object.descriptor(), object.key(), arrays::take);
  }

  private static String name(Span span) {
    return span.catalog.lineage().prefix() + span.chunk.object().name();
  }

  private static String damage(Span span) {
    return "object " + name(span) + " is damaged from byte " + span.chunk.spans.offset(span.number);
  }

  private void loaded(Span span, List<MessageBlock> blocks) {
    countInFlight(span.lane, -span.cost);
    span.lane.isStalled = false;
    span.cost = blocks.stream().mapToLong(block -> 64L + block.bytes().length).sum();
    makeRoom(span.cost);
    span.blocks = blocks;
    size += span.cost;
    meter.add(span.cost);
    unread += span.streak == 0 ? span.cost : 0;
    spans.put(span.key(), span); // as the most recently used
    if (span.catalog.hasDamage()) {
      span.catalog.mended(span.chunk, damage(span));
      if (span.end() > span.chunk.cutAt) {
        span.catalog.mended(span.chunk, Buckets.missing(name(span)));
      }
    }
    tidyLater();
    end(span);
    start(span.lane);
  }

  private void failed(Span span, Throwable failure, boolean wasAlone) {
    countInFlight(span.lane, -span.cost);
    Throwable cause = Buckets.cause(failure);
    if (Buckets.missing(name(span)).equals(cause.getMessage())) {
      if (wasAlone) {
        span.catalog.cutOff(span.chunk, name(span), span.end() - 1);
      }
    } else if (cause instanceof DamagedObjectException || cause instanceof CorruptChunkException) {
      span.catalog.damaged(span.chunk, damage(span));
    } // else the buckets have reported it
    // After a request for several spans, the next try tells whether it is this span's fault.
    endUnloaded(span, span.streak > 0 && wasAlone);
    start(span.lane);
  }

  private void endUnloaded(Span span, boolean failsReaders) {
    if (failsReaders) {
      later(FAILURE_MILLIS, () -> remove(span));
    } else {
      remove(span);
    }
    end(span);
  }

  private void end(Span span) {
    span.isDone = true;
    span.lane.pending.remove(span);
    span.lane.isStalled &= !span.lane.pending.isEmpty();
    resumeReaders(span);
  }

  private void resumeReaders(Span span) {
    span.waiting.forEach(shard::execute); // each apart, so that one that fails strands no other
    span.waiting.clear();
  }

  private void checkLater() {
    if (!isCheckScheduled) {
      isCheckScheduled = true;
      later(CHECK_MILLIS, this::check);
    }
  }

  private void check() {
    isCheckScheduled = false;
    for (Lane lane : lanes.values()) {
      lane.queued.removeIf(this::abandon);
      for (Span span : lane.pending) {
        span.waitedMillis += CHECK_MILLIS;
        lane.isStalled |= span.waitedMillis >= OVERDUE_MILLIS;
        if (span.isStalled()) {
          resumeReaders(span);
        }
        checkLater();
      }
    }
  }

  /** Ends a queued request that has waited too long, or to which no reader has come back. */
  private boolean abandon(List<Span> request) {
    long waited = request.get(0).waitedMillis;
    boolean isLate = waited >= MAX_QUEUED_MILLIS;
    boolean isUnwanted =
        waited >= OVERDUE_MILLIS && request.stream().allMatch(span -> span.waiting.isEmpty());
    if (isLate || isUnwanted) {
      request.forEach(span -> endUnloaded(span, isLate));
    }
    return isLate || isUnwanted;
  }

  private void remove(Span span) {
    if (spans.remove(span.key(), span) && !span.blocks.isEmpty()) {
      span.blocks.forEach(block -> arrays.give(block.bytes()));
      size -= span.cost;
      meter.add(-span.cost);
      unread -= span.streak == 0 ? span.cost : 0;
    }
    recent = null;
  }

  private void tidyLater() {
    if (!isTidyScheduled) {
      isTidyScheduled = true;
      later(IDLE_MILLIS / 2, this::tidy);
    }
  }

  private void tidy() {
    isTidyScheduled = false;
    for (Span span : List.copyOf(spans.values())) {
      if (!span.blocks.isEmpty() && (span.isIdle || span.chunk.live() == 0)) {
        remove(span);
      }
      span.isIdle = true;
    }
    if (size > 0) {
      tidyLater();
    } else {
      arrays.clear();
    }
  }
}
