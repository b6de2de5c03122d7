package io.natrium.jetstream.cold;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.Spans;
import java.io.IOException;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A chunk whose blocks are in an archive. Its footer is a message of the local log, so its stream
 * finds, counts and removes its messages without the archive. Owner: the shard.
 */
public final class ArchivedChunk implements SealedChunk {
  private static final Logger LOG = LoggerFactory.getLogger(ArchivedChunk.class);
  private static final long RETRY_MILLIS = 250;

  /** Its place in the catalog, which positions name. */
  final int slot;

  final Spans spans;

  /** While its object is reported as cut off: the most bytes that it was found to have. */
  long cutAt;

  /** Where the log has the footer, -1 if nowhere. */
  long footerPosition = -1;

  /** The footer until the log has it. */
  byte @Nullable [] footer;

  /** Whether a record of the footer is in flight. */
  boolean isWriting;

  /** What its live messages count for the limits of the stream. */
  long bytes;

  private final Catalog catalog;
  private final ChunkObject object;
  private final BitSet released;
  private int live;
  private boolean hasErased;
  private boolean isFetching;

  ArchivedChunk(Catalog catalog, int slot, ChunkState state, Spans spans) {
    this.catalog = catalog;
    this.slot = slot;
    this.spans = spans;
    object = state.object();
    released = (BitSet) state.released().clone();
    hasErased = state.hasErased();
    live = state.live();
  }

  public ChunkObject object() {
    return object;
  }

  /** A copy of what it is now. */
  public ChunkState state() {
    return new ChunkState(object, (BitSet) released.clone(), hasErased);
  }

  /** What its live messages count for the limits of the stream. */
  public long bytes() {
    return bytes;
  }

  /** Whether the object has a message that was erased. */
  public boolean hasErased() {
    return hasErased;
  }

  /** Notes that it has one. */
  public void erased() {
    hasErased = true;
    catalog.changed(this);
  }

  @Override
  public ChunkDescriptor descriptor() {
    return object.descriptor();
  }

  @Override
  public int live() {
    return live;
  }

  @Override
  public boolean isLive(int ordinal) {
    return live > 0 && !released.get(ordinal);
  }

  @Override
  public long position(int ordinal, int length) {
    return Catalog.position(slot, ordinal);
  }

  @Override
  public boolean holds(long position) {
    return Catalog.holds(position) && Catalog.slot(position) == slot;
  }

  /** Says that a message is gone, or has moved to another chunk. */
  public void release(int ordinal) {
    if (isLive(ordinal)) {
      released.set(ordinal);
      live--;
      catalog.changed(this);
    }
  }

  @Override
  public void releaseAll() {
    if (live > 0) {
      live = 0;
      catalog.changed(this);
    }
  }

  @Override
  public boolean pageOut() {
    return true;
  }

  @Override
  public boolean load(Runnable whenLoaded) {
    return footerPosition < 0 || footer != null || catalog.log.load(footerPosition, whenLoaded);
  }

  @Override
  public boolean isLoaded() {
    return footerPosition < 0 || footer != null || catalog.log.isCached(footerPosition);
  }

  @Override
  public void retryLater(Runnable task) {
    catalog.reads().later(RETRY_MILLIS, task);
  }

  @Override
  public ChunkIndex pageIn() throws IOException {
    return object.reader(footer()).index(message -> false);
  }

  /** Reads the footer. Blocks on the local disk unless it is {@linkplain #load loaded}. */
  public byte[] footer() throws IOException {
    if (footer != null) {
      return footer;
    } else if (footerPosition < 0) {
      throw new IOException("The chunk " + object.name() + " is gone");
    }
    try {
      return catalog.log.copy(footerPosition).message().payload();
    } catch (CorruptRecordException damaged) {
      fetchFooter();
      throw new IOException("The local footer of " + object.name() + " is damaged", damaged);
    }
  }

  private void fetchFooter() {
    if (isFetching) {
      return;
    }
    isFetching = true;
    LOG.warn("The local footer of {} is damaged, and is fetched again", object.name());
    ColdReads reads = catalog.reads();
    reads.onShard(
        object.fetchFooter(reads.buckets(), catalog.archiveOf(object), catalog.lineage().prefix()),
        fetched -> {
          isFetching = false;
          if (live > 0) {
            catalog.keepFooter(this, fetched);
          }
        },
        failure -> reads.later(20 * RETRY_MILLIS, () -> isFetching = false));
  }
}
