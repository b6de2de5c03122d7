package io.natrium.jetstream.index;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkSubjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the entries of a stream's sealed messages between its {@link MessageIndex} and the footers
 * of their chunks. All readers that {@linkplain #await wait} for a chunk share one load. Owner: the
 * shard.
 */
public final class IndexPages {

  private static final Logger LOG = LoggerFactory.getLogger(IndexPages.class);

  /** Entries that are unpacked in one round. */
  private static final int UNPACKED_AT_ONCE = 4096;

  private static final long STEPS_PER_ENTRY = 64;
  private static final long STEPS_PER_ORDINAL = 4;

  /** What a message in a file counts for the limits beside its subject, headers and payload. */
  private static final int FRAMING = 30;

  private static final int HEADER_FRAMING = 4;

  /** A block that is being paged in: loaded on a reader thread, and then unpacked here. */
  private final class PageIn {
    private final PagedBlock block;
    private final List<Waiter> readers = new ArrayList<>(1);
    private final Waiter self = Waiter.retrying(() -> proceed(this));
    private @Nullable Unpacking unpacking;

    /** False while only gets wait, for which the chunk's {@link Ordinals} do. */
    private boolean needsEntries;

    PageIn(PagedBlock block) {
      this.block = block;
    }
  }

  private final MessageIndex index;
  private final BlockList blocks;
  private final SubjectIndex subjects;
  private IndexCache cache = new IndexCache(Long.MAX_VALUE, Long.MAX_VALUE);
  private BooleanSupplier isPaged = () -> false;
  private ReadQueue queue = new ReadQueue(Runnable::run);
  private final Map<PagedBlock, PageIn> pageIns = new LinkedHashMap<>();

  /** Makes the pages of an index, which keeps all entries until {@link #use}. */
  public IndexPages(MessageIndex index, SubjectIndex subjects) {
    this.index = index;
    this.subjects = subjects;
    blocks = index.blocks();
    index.onApproach(this::readAhead);
  }

  /** What messages in a file count for the limits; the same as in nats-server. */
  public static long size(long bytes, long messages, long withHeaders) {
    return bytes + FRAMING * messages + HEADER_FRAMING * withHeaders;
  }

  /** Has entries paged out as a cache demands, while a condition holds. */
  public void use(IndexCache shared, ReadQueue readers, BooleanSupplier condition) {
    queue = readers;
    cache = shared;
    isPaged = condition;
  }

  /** Says that the stream is deleted, so that the cache does not keep it on the heap. */
  public void leaveCache() {
    cache.forget(this);
  }

  /** Says that the index has the messages of a new chunk. */
  public void sealed(SealedChunk chunk) {
    if (isWorthPaging(chunk)) {
      cache.sealed(this, chunk);
    }
  }

  private boolean isWorthPaging(SealedChunk chunk) {
    return chunk.live() >= PagedBlock.MIN_COUNT && isPaged.getAsBoolean();
  }

  /** Whether a start should {@link #restore} a chunk. */
  public boolean takes(SealedChunk chunk) {
    return isWorthPaging(chunk)
        && cache.hasEnoughForStart()
        && chunk.descriptor().first() > index.last();
  }

  /** Whether it can {@link #restore} a chunk that may lie before others. */
  public boolean takesAnywhere(SealedChunk chunk) {
    return isWorthPaging(chunk)
        && index.gapFor(chunk.descriptor().first(), chunk.descriptor().last()) >= 0;
  }

  /** Says that messages have moved to a chunk that nobody is likely to read soon. */
  public void archived(SealedChunk chunk) {
    if (!pageOut(chunk)) {
      sealed(chunk);
    }
  }

  /** Adds the live messages of a chunk to the index and to the subjects. */
  public void restore(SealedChunk chunk, ChunkSubjects found) {
    PagedBlock paged = new PagedBlock(chunk, found.firstTime() >>> MessageIndex.TIME_SHIFT);
    int[] numbers = subjects.numbers(found);
    for (int id = 0; id < found.size(); id++) {
      if (found.count(id) > 0) {
        subjects.stored(numbers[id], found.count(id), found.first(id), found.last(id));
        paged.add(numbers[id], found.first(id), found.last(id));
      }
    }
    index.insert(paged);
  }

  /** Forgets the entries of a chunk's messages; false if that may be possible later. */
  boolean pageOut(SealedChunk chunk) {
    if (!isWorthPaging(chunk)) {
      return true;
    }
    long first = chunk.descriptor().first();
    long last = chunk.descriptor().last();
    Cursor oldest = new Cursor();
    if (chunk.live() < chunk.descriptor().count()
        && index.nextSequence(0, oldest) == Lookup.FOUND
        && oldest.sequence >= first) {
      return true; // the stream's limits are removing its messages, which cannot wait for a disk
    }
    if (!index.isOrdered()) {
      return false;
    }
    blocks.closeUpTo(last);
    int from = blocks.find(first);
    int to = Math.min(blocks.find(last), blocks.end() - 1);
    // The descriptor's range may reach into a neighbour with messages that Raft has truncated.
    from += from <= to && blocks.get(from) instanceof PagedBlock ? 1 : 0;
    to -= from <= to && blocks.get(to) instanceof PagedBlock ? 1 : 0;
    OpenBlock before = new OpenBlock();
    OpenBlock behind = new OpenBlock();
    PagedBlock paged = null;
    int found = 0;
    for (int number = from; number <= to; number++) {
      Block block = blocks.get(number);
      if (block instanceof PagedBlock) {
        return false;
      }
      for (int at = 0; at < block.count(); at++) {
        long sequence = block.sequence(at);
        if (!block.isLive(at)) {
          continue;
        } else if (sequence < first || sequence > last) {
          (sequence < first ? before : behind).addFrom(block, at);
        } else if (chunk.holds(block.value(Block.POSITION, at))) {
          paged = paged == null ? new PagedBlock(chunk, block.value(Block.TIME, at)) : paged;
          paged.add((int) block.value(Block.SUBJECT, at), sequence, sequence);
          found++;
        } else {
          return false; // a peer has repaired this message
        }
      }
    }
    // The log has more than the index while a removal or a Raft entry is in flight.
    if (paged == null || found != chunk.live() || !chunk.pageOut()) {
      return false;
    }
    List<Block> instead = new ArrayList<>();
    before.packInto(instead);
    instead.add(paged);
    behind.packInto(instead);
    blocks.replace(from, to + 1, instead);
    return true;
  }

  /** The block that may have a sequence if it is paged out, else null. */
  @Nullable PagedBlock paged(long sequence) {
    return blocks.hasPaged()
            && blocks.get(blocks.find(sequence)) instanceof PagedBlock paged
            && paged.first() <= sequence
            && sequence <= paged.last()
        ? paged
        : null;
  }

  public ReadQueue readers() {
    return queue;
  }

  /** The index whose entries these are. */
  public MessageIndex index() {
    return index;
  }

  /** Whether any entries are only on disk. */
  public boolean hasPaged() {
    return blocks.hasPaged();
  }

  /** Whether the entry of a sequence may be only on disk. */
  public boolean isPagedOut(long sequence) {
    return paged(sequence) != null;
  }

  /** The time of the first message that is paged out together with a sequence, to a millisecond. */
  public long firstTime(long sequence) {
    return paged(sequence).value(Block.TIME, 0) << MessageIndex.TIME_SHIFT;
  }

  /** The sequence of that message. */
  public long firstSequence(long sequence) {
    return index.blocksBefore(sequence, 0);
  }

  /** What a client is told when a message or its index entry cannot be read. */
  public static ApiException unreadable(long sequence) {
    return ErrorCode.STREAM_FAILED.exception(
        "message " + sequence + " cannot be read at the moment, try again");
  }

  /** Resumes a reader in a later round, and returns {@link Lookup#PENDING}. */
  public Lookup defer(Waiter waiter) {
    queue.defer(waiter);
    return Lookup.PENDING;
  }

  /**
   * Resumes a reader when a lookup that has stopped at a sequence can go on.
   *
   * @return {@link Lookup#PENDING}
   * @throws ApiException if a {@linkplain Waiter#failing request} has waited for that index in vain
   */
  public Lookup await(long sequence, Waiter waiter) {
    return await(sequence, waiter, true);
  }

  private Lookup await(long sequence, Waiter waiter, boolean needsEntries) {
    PagedBlock paged = paged(sequence);
    if (paged == null || waiter.isWaiting()) {
      return defer(waiter);
    }
    if (waiter.takeFailure(paged) && !waiter.retries()) {
      throw unreadable(sequence);
    }
    waiter.suspend();
    begin(paged, needsEntries).readers.add(waiter);
    return Lookup.PENDING;
  }

  /**
   * Looks up where a message is, for a get. A paged chunk answers without its entries, and is
   * pending only if it has gaps and its ordinals are not cached. Begins no load.
   *
   * @param into gets only a position, which serves only to load and read the message
   */
  public Lookup locate(long sequence, MessageIndex.Entry into) {
    PagedBlock paged = paged(sequence);
    if (paged == null) {
      index.readsAhead(false);
      try {
        return index.get(sequence, into);
      } finally {
        index.readsAhead(true);
      }
    }
    ChunkDescriptor chunk = paged.chunk.descriptor();
    int ordinal = (int) (sequence - chunk.first());
    if (chunk.hasGaps()) {
      Ordinals ordinals = cache.ordinals(chunk);
      if (ordinals == null) {
        return Lookup.PENDING;
      }
      ordinal = ordinals.of(sequence);
    }
    if (ordinal < 0 || !paged.chunk.isLive(ordinal)) {
      return Lookup.ABSENT;
    }
    into.position = paged.chunk.position(ordinal, 0);
    return Lookup.FOUND;
  }

  /** Looks it up likewise, and {@linkplain #await waits} if that is pending. */
  public Lookup locate(long sequence, MessageIndex.Entry into, Waiter waiter) {
    Lookup result = locate(sequence, into);
    return result == Lookup.PENDING ? await(sequence, waiter, false) : result;
  }

  /** Returns the result of an index lookup, and {@linkplain #await waits} if it is pending. */
  public Lookup awaitIfPending(Lookup result, Cursor at, Waiter waiter) {
    return result == Lookup.PENDING ? await(at.sequence, waiter) : result;
  }

  /** Reports once that a reader has waited in vain for the entry of a sequence. */
  public boolean takeFailure(long sequence, Waiter waiter) {
    PagedBlock paged = paged(sequence);
    return paged != null && waiter.takeFailure(paged);
  }

  /** Begins to page in the entries around a sequence, for which nobody waits. */
  public void prefetch(long sequence) {
    PagedBlock paged = paged(sequence);
    if (paged != null) {
      begin(paged, true);
    }
  }

  private void readAhead(PagedBlock paged) {
    if (cache.hasRoomAhead(paged.chunk)) {
      begin(paged, true);
    }
  }

  private PageIn begin(PagedBlock paged, boolean needsEntries) {
    PageIn pageIn = pageIns.get(paged);
    if (pageIn == null) {
      pageIn = new PageIn(paged);
      pageIns.put(paged, pageIn);
      if (load(pageIn)) {
        queue.defer(pageIn.self); // the blocks must not change during the caller's lookup
      }
    }
    pageIn.needsEntries |= needsEntries;
    return pageIn;
  }

  private static boolean load(PageIn pageIn) {
    boolean isLoaded = pageIn.block.chunk.load(pageIn.self.whenLoaded());
    if (!isLoaded) {
      pageIn.self.suspend();
    }
    return isLoaded;
  }

  private void proceed(PageIn pageIn) {
    if (!pageIn.equals(pageIns.get(pageIn.block))) {
      return; // a change has overtaken it
    }
    try {
      if (pageIn.unpacking == null && !load(pageIn)) {
        return;
      }
      if (!pageIn.needsEntries && keepOrdinals(pageIn)) {
        pageIn.readers.forEach(ReadQueue::resume);
        return;
      }
      int maxEntries = queue.mayDeferUnpacking() ? UNPACKED_AT_ONCE : Integer.MAX_VALUE;
      queue.meter().spend(STEPS_PER_ENTRY * Math.min(maxEntries, pageIn.block.chunk.live()));
      if (unpack(pageIn, maxEntries)) {
        pageIn.readers.forEach(ReadQueue::resume);
      } else {
        queue.deferUnpacking(() -> proceed(pageIn));
      }
    } catch (IOException e) {
      LOG.debug("Cannot read {}", pageIn.block, e); // the log has reported the cause
      fail(pageIn);
    } catch (RuntimeException e) {
      LOG.error("Cannot unpack {}", pageIn.block, e);
      pageIn.block.chunk.pageOut();
      fail(pageIn);
    }
  }

  /** Ends a load that only gets wait for; false if the chunk cannot stay paged out. */
  private boolean keepOrdinals(PageIn pageIn) throws IOException {
    SealedChunk chunk = pageIn.block.chunk;
    ChunkIndex stored = chunk.pageIn();
    if (!chunk.pageOut()) {
      pageIn.needsEntries = true;
      pageIn.unpacking = new Unpacking(chunk, stored, subjects);
      return false;
    }
    queue.meter().spend(STEPS_PER_ORDINAL * chunk.descriptor().count());
    cache.keep(chunk.descriptor(), Ordinals.read(chunk.descriptor(), stored));
    pageIns.remove(pageIn.block);
    pageIn.readers.forEach(Waiter::loaded);
    return true;
  }

  private void fail(PageIn pageIn) {
    pageIns.remove(pageIn.block);
    for (Waiter reader : pageIn.readers) {
      reader.failedAt(pageIn.block);
      if (reader.retries()) {
        pageIn.block.chunk.retryLater(reader.whenLoaded());
      } else {
        ReadQueue.resume(reader);
      }
    }
  }

  /** Returns true once the entries are in the index. Blocks unless the chunk's index is loaded. */
  private boolean unpack(PageIn pageIn, int maxEntries) throws IOException {
    SealedChunk chunk = pageIn.block.chunk;
    if (pageIn.unpacking == null) {
      pageIn.unpacking = new Unpacking(chunk, chunk.pageIn(), subjects);
    }
    if (!pageIn.unpacking.advance(maxEntries)) {
      return false;
    }
    int number = blocks.find(pageIn.block.first());
    blocks.replace(number, number + 1, pageIn.unpacking.blocks());
    pageIns.remove(pageIn.block);
    pageIn.readers.forEach(Waiter::loaded);
    cache.pagedIn(this, chunk);
    return true;
  }

  /** Pages a block in on this thread. Only for {@link BlockingIndex}. */
  void pageInBlocking(PagedBlock paged) throws IOException {
    PageIn pageIn = pageIns.getOrDefault(paged, new PageIn(paged));
    unpack(pageIn, Integer.MAX_VALUE);
    resumeLater(pageIn);
  }

  /**
   * Forgets all messages, and ends all waits.
   *
   * @param release takes the position of each message that is not released with its whole chunk
   * @return passes some of these positions with each call, and tells whether more are left
   */
  public BooleanSupplier clear(LongConsumer release) {
    BooleanSupplier steps = new BulkRelease(blocks, cache.chunksOf(this)).run(release);
    pageIns.values().forEach(this::resumeLater);
    pageIns.clear();
    return steps;
  }

  /** Readers must not see a record that is half applied. */
  private void resumeLater(PageIn pageIn) {
    if (!pageIn.readers.isEmpty()) {
      queue.defer(Waiter.retrying(() -> pageIn.readers.forEach(ReadQueue::resume)));
    }
  }
}
