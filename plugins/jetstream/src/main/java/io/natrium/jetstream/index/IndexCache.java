package io.natrium.jetstream.index;

import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many entries of sealed messages the streams of a shard keep in memory. The chunks that
 * came first are paged out first. Owner: the shard.
 */
public final class IndexCache {

  /** Chunks that cannot be paged out are passed over, but not without end. */
  private static final int MAX_REFUSALS = 4;

  /** A start reads half as many entries, and the deletion of a stream releases each of them. */
  private static final int MAX_FRESH = 1 << 18;

  /** Heap of an entry of the map of ordinals, with its key. */
  private static final int ORDINALS_OVERHEAD = 200;

  private record Resident(IndexPages pages, SealedChunk chunk, int messages) {}

  private static final class Queue {
    private final ArrayDeque<Resident> residents = new ArrayDeque<>();
    private final long max;
    private long messages;

    Queue(long max) {
      this.max = max;
    }

    void forget(IndexPages pages) {
      if (residents.removeIf(each -> each.pages().equals(pages))) {
        messages = residents.stream().mapToLong(Resident::messages).sum();
      }
    }

    /** Pages others out, and never the chunk that is added. */
    void add(IndexPages pages, SealedChunk chunk) {
      int others = residents.size();
      residents.add(new Resident(pages, chunk, chunk.live()));
      messages += chunk.live();
      for (int refusals = 0; messages > max && others > 0 && refusals < MAX_REFUSALS; others--) {
        Resident oldest = residents.remove();
        if (oldest.pages().pageOut(oldest.chunk())) {
          messages -= oldest.messages();
        } else {
          residents.add(oldest);
          refusals++;
        }
      }
    }
  }

  /** Chunks that have not been paged out yet, so that nobody may need them. */
  private final Queue fresh;

  /** Chunks that were needed again. */
  private final Queue used;

  /** For gets from paged chunks with gaps; the least recently used first. */
  private final SequencedMap<ChunkDescriptor, Ordinals> ordinals =
      new LinkedHashMap<>(16, 0.75f, true);

  private long ordinalsBytes;

  /** Makes a cache for max numbers of messages, and as many bytes of ordinals as used messages. */
  public IndexCache(long maxFresh, long maxUsed) {
    fresh = new Queue(maxFresh);
    used = new Queue(maxUsed);
  }

  /** One of some caches that together take about 5 % of the heap, at 8 bytes a message. */
  public static IndexCache forHeap(long heap, int caches) {
    return new IndexCache(
        Math.min(heap / 1024, MAX_FRESH) / caches,
        CappedHeap.INDEX_CACHE.of(heap) / (Long.BYTES + 1) / caches);
  }

  /** Whether a start should read no more entries. */
  boolean hasEnoughForStart() {
    return fresh.messages >= fresh.max / 2;
  }

  /** Whether a chunk can be read ahead without evicting the one that is in use. */
  boolean hasRoomAhead(SealedChunk chunk) {
    return used.max >= 3L * chunk.live();
  }

  /** The chunks of a stream whose entries it has. */
  List<SealedChunk> chunksOf(IndexPages pages) {
    return Stream.concat(fresh.residents.stream(), used.residents.stream())
        .filter(each -> each.pages().equals(pages))
        .map(Resident::chunk)
        .toList();
  }

  void forget(IndexPages pages) {
    fresh.forget(pages);
    used.forget(pages);
  }

  void sealed(IndexPages pages, SealedChunk chunk) {
    fresh.add(pages, chunk);
  }

  void pagedIn(IndexPages pages, SealedChunk chunk) {
    used.add(pages, chunk);
  }

  @Nullable Ordinals ordinals(ChunkDescriptor chunk) {
    return ordinals.get(chunk);
  }

  /** Keeps the ordinals of a chunk. It evicts others, and never these. */
  void keep(ChunkDescriptor chunk, Ordinals added) {
    if (ordinals.putIfAbsent(chunk, added) == null) {
      ordinalsBytes += ORDINALS_OVERHEAD + added.bytes();
    }
    while (ordinalsBytes > used.max && ordinals.size() > 1) {
      ordinalsBytes -= ORDINALS_OVERHEAD + ordinals.pollFirstEntry().getValue().bytes();
    }
  }
}
