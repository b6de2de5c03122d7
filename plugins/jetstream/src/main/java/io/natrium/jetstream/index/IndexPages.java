package io.natrium.jetstream.index;

import io.natrium.shared.log.ApplyError;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkSubjects;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the entries of a stream's sealed messages between its {@link MessageIndex} and the footers
 * of their chunks. Readers ask ahead with {@link #load}; searches and removals learn what they lack
 * and {@linkplain #loadWanted load that}. Anything else that touches a paged block waits for the
 * disk. Owner: the shard.
 */
public final class IndexPages {

  private static final Logger LOG = LoggerFactory.getLogger(IndexPages.class);

  /** A change cannot be applied without the entries, so the shard stops after this time. */
  private static final long MAX_WAIT = TimeUnit.SECONDS.toNanos(30);

  private static final long RETRY_DELAY = TimeUnit.MILLISECONDS.toNanos(50);

  /** What a message in a file counts for the limits beside its subject, headers and payload. */
  private static final int FRAMING = 30;

  private static final int HEADER_FRAMING = 4;

  private final MessageIndex index;
  private final BlockList blocks;
  private final SubjectIndex subjects;
  private IndexCache cache = new IndexCache(Long.MAX_VALUE, Long.MAX_VALUE);
  private BooleanSupplier isPaged = () -> false;
  private boolean mayWait = true;

  /** A sequence of the entries that the last lookup has lacked, 0 for none. */
  private long wanted;

  /** Makes the pages of an index, which keeps all entries until {@link #use}. */
  public IndexPages(MessageIndex index, SubjectIndex subjects) {
    this.index = index;
    this.subjects = subjects;
    blocks = index.blocks();
    index.pages(this);
  }

  /** What messages in a file count for the limits; the same as in nats-server. */
  public static long size(long bytes, long messages, long withHeaders) {
    return bytes + FRAMING * messages + HEADER_FRAMING * withHeaders;
  }

  /** Has entries paged out as a cache demands, while a condition holds. */
  public void use(IndexCache shared, BooleanSupplier condition) {
    cache = shared;
    isPaged = condition;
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
    for (int id = 0; id < found.size(); id++) {
      if (found.count(id) > 0) {
        int subject = subjects.number(found.text(), found.offset(id), found.length(id));
        subjects.stored(subject, found.count(id), found.first(id), found.last(id));
        paged.add(subject, found.first(id), found.last(id));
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
    if (chunk.live() < chunk.descriptor().count() && index.next(0) >= first) {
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
    pack(before, instead);
    instead.add(paged);
    pack(behind, instead);
    blocks.replace(from, to + 1, instead);
    return true;
  }

  private static void pack(OpenBlock entries, List<Block> to) {
    if (entries.count() > 0) {
      to.add(new PackedBlock(entries));
      entries.reset();
    }
  }

  /** The block that may have a sequence if it is paged out, else null. */
  private @Nullable PagedBlock paged(long sequence) {
    return blocks.hasPaged()
            && blocks.get(blocks.find(sequence)) instanceof PagedBlock paged
            && paged.first() <= sequence
            && sequence <= paged.last()
        ? paged
        : null;
  }

  /** The index whose entries these are. */
  public MessageIndex index() {
    return index;
  }

  /** Whether any entries are only on disk. */
  public boolean hasPaged() {
    return blocks.hasPaged();
  }

  /** While this is false, a lookup that needs the disk throws {@link PagedOut}. */
  public void mayWait(boolean newMayWait) {
    mayWait = newMayWait;
    wanted = mayWait ? wanted : 0;
  }

  /** Whether a sequence can be looked up without the disk. If not, it is wanted next. */
  public boolean isResident(long sequence) {
    PagedBlock paged = paged(sequence);
    return paged == null || takeIfLoaded(paged);
  }

  private boolean takeIfLoaded(PagedBlock paged) {
    boolean isTaken = paged.chunk.isLoaded() && tryRequire(paged);
    wanted = isTaken ? 0 : paged.first();
    return isTaken;
  }

  /** Where the first message from a sequence on may be, if it is paged out; else 0. */
  public long nextIfPaged(long from) {
    long at = !hasPaged() || isPagedOut(from) ? from : index.next(from);
    return isPagedOut(at) ? at : 0;
  }

  /**
   * Loads the entries that the last lookup has lacked.
   *
   * @param whenLoaded runs once if this returns false; after a pause if the read has failed
   * @return true if there is nothing to wait for
   */
  public boolean loadWanted(Runnable whenLoaded) {
    PagedBlock paged = paged(wanted);
    wanted = 0;
    if (paged == null) {
      return true;
    }
    if (!paged.chunk.load(whenLoaded)) {
      return false;
    }
    boolean isTaken = tryRequire(paged);
    if (!isTaken) {
      paged.chunk.retryLater(whenLoaded);
    }
    return isTaken;
  }

  /** Whether looking a sequence up may wait for the disk. */
  public boolean isPagedOut(long sequence) {
    return paged(sequence) != null;
  }

  /** The time of the first message that is paged out together with a sequence, to a millisecond. */
  public long firstTime(long sequence) {
    return paged(sequence).value(Block.TIME, 0) << MessageIndex.TIME_SHIFT;
  }

  /** Prepares {@link #pageIn}, as {@code RecordLog.load} prepares a read. */
  public boolean load(long sequence, Runnable whenLoaded) {
    PagedBlock paged = paged(sequence);
    return paged == null || paged.chunk.load(whenLoaded);
  }

  /** Makes sure that looking a sequence up next does not wait. */
  public void pageIn(long sequence) throws IOException {
    PagedBlock paged = paged(sequence);
    if (paged != null) {
      unpack(paged, paged.chunk.pageIn());
    }
  }

  /** Pages a block in if it can be read. */
  boolean tryRequire(PagedBlock paged) {
    try {
      unpack(paged, paged.chunk.pageIn());
      return true;
    } catch (IOException e) {
      LOG.debug("Cannot read {}", describe(paged), e); // the log has reported the cause
      return false;
    }
  }

  /** Pages a block in, however long that takes if it {@link #mayWait}. */
  void require(PagedBlock paged) {
    if (!mayWait) {
      if (takeIfLoaded(paged)) {
        return;
      }
      throw new PagedOut(paged.first());
    }
    long deadline = System.nanoTime() + MAX_WAIT;
    while (true) {
      try {
        unpack(paged, paged.chunk.pageIn());
        return;
      } catch (IOException e) {
        if (System.nanoTime() - deadline > 0) {
          throw new ApplyError(describe(paged), new UncheckedIOException(e));
        }
        LockSupport.parkNanos(RETRY_DELAY); // the journal logs the cause, and fails health
      }
    }
  }

  /** Begins to page a block in that a scan is approaching. */
  void readAhead(PagedBlock paged) {
    paged.isRequested = true;
    paged.chunk.load(
        () -> {
          try {
            if (paged(paged.first()) == paged && paged.chunk.load(() -> {})) {
              pageIn(paged.first());
            }
          } catch (IOException e) {
            LOG.debug("Cannot read {} ahead", describe(paged), e);
          }
        });
  }

  private void unpack(PagedBlock paged, ChunkIndex stored) {
    SealedChunk chunk = paged.chunk;
    ChunkSubjects named = stored.subjects();
    int[] numbers = new int[named.size()];
    for (int id = 0; id < numbers.length; id++) {
      numbers[id] = subjects.find(named.text(), named.offset(id), named.length(id));
    }
    List<Block> instead = new ArrayList<>();
    OpenBlock entries = new OpenBlock();
    for (ChunkIndex.Cursor at = stored.cursor(); at.next(); ) {
      if (!chunk.isLive(at.ordinal())) {
        continue;
      }
      entries.add(
          at.sequence(),
          chunk.position(at.ordinal(), at.length()),
          numbers[at.subject()],
          (int) size(at.length(), 1, at.hasHeaders() ? 1 : 0),
          at.time() >>> MessageIndex.TIME_SHIFT);
      if (entries.isFull()) {
        pack(entries, instead);
      }
    }
    pack(entries, instead);
    int number = blocks.find(paged.first());
    blocks.replace(number, number + 1, instead);
    cache.pagedIn(this, chunk);
  }

  private static String describe(PagedBlock paged) {
    return "the index of messages %d to %d of stream %d"
        .formatted(paged.first(), paged.last(), paged.chunk.descriptor().stream());
  }
}
