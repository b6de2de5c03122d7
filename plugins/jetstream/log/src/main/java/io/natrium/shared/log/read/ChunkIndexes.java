package io.natrium.shared.log.read;

import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.files.BlockCache;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives streams handles of their chunks, and reads their indexes back. Owner: the log's thread. */
public final class ChunkIndexes {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** Stands for the index among the parts of a chunk. */
  private static final int INDEX = -2;

  private final StoreFiles files;
  private final Chunks chunks;
  private final BlockCache cache;
  private final Loads loads;
  private final Predicate<Message> keptHeaders;

  /** Has a checkpoint written. */
  private final Runnable onDamage;

  public ChunkIndexes(
      StoreFiles files,
      Chunks chunks,
      BlockCache cache,
      Loads loads,
      Predicate<Message> keptHeaders,
      Runnable onDamage) {
    this.onDamage = onDamage;
    this.files = files;
    this.chunks = chunks;
    this.cache = cache;
    this.loads = loads;
    this.keptHeaders = keptHeaders;
  }

  public SealedChunk handle(Chunk chunk) {
    return new Handle(chunk);
  }

  /** In the cache while its index is loaded and not taken yet. */
  private final class Handle extends BlockCache.Entry implements SealedChunk {
    private final Chunk chunk;
    private @Nullable ChunkIndex loaded;

    Handle(Chunk chunk) {
      this.chunk = chunk;
    }

    @Override
    protected void evicted() {
      loaded = null;
    }

    @Override
    public ChunkDescriptor descriptor() {
      return chunk.descriptor;
    }

    @Override
    public int live() {
      return chunk.live();
    }

    @Override
    public boolean isLive(int ordinal) {
      return chunk.isLive(ordinal);
    }

    @Override
    public long position(int ordinal, int length) {
      return chunk.position(ordinal, length);
    }

    @Override
    public boolean holds(long position) {
      return Position.isInChunk(position) && Position.chunk(position) == chunk.slot;
    }

    @Override
    public void releaseAll() {
      chunks.releaseAll(chunk);
    }

    @Override
    public boolean pageOut() {
      ChunkFile file = chunk.file;
      chunk.isPagedOut = !file.isMoving() && !file.isDamaged && !file.hasDamagedFooter;
      return chunk.isPagedOut;
    }

    @Override
    public boolean load(Runnable whenLoaded) {
      if (isLoaded()) {
        return true;
      }
      Loads.Read read =
          () -> {
            ChunkIndex index = read();
            return () -> {
              if (chunk.isPagedOut) {
                cache.makeRoom(index.heapBytes());
                cache.addBeside(this, index.heapBytes());
                loaded = index;
              }
            };
          };
      return loads.await(
          chunk, INDEX, ChunkIndex.guessHeapBytes(chunk.descriptor), read, whenLoaded);
    }

    @Override
    public boolean isLoaded() {
      return loaded != null || chunk.movingIndex != null;
    }

    @Override
    public void retryLater(Runnable task) {
      loads.retryLater(task);
    }

    private ChunkIndex read() throws IOException {
      return files.reader(chunk, new Frames()).index(keptHeaders);
    }

    @Override
    public ChunkIndex pageIn() throws IOException {
      ChunkIndex index = loaded == null ? chunk.movingIndex : loaded;
      if (loaded != null) {
        cache.remove(this);
      } else if (index == null) {
        loads.throwIfFailed(chunk, INDEX);
        index = read();
      }
      if (index.lacksAny(chunk::isLive)) {
        if (!chunk.file.hasDamagedFooter) {
          LOG.error("{}: {}", files.directory().path(), chunk.lacksEntries().getMessage());
          chunks.footerDamaged(chunk.file); // so that the next start does not page it out
          onDamage.run();
        }
        throw chunk.lacksEntries();
      }
      chunk.isPagedOut = false;
      return index;
    }
  }
}
