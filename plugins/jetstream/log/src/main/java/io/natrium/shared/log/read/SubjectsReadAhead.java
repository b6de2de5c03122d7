package io.natrium.shared.log.read;

import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.ChunkSubjects;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.StoreFiles;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reads and decodes the subjects of one chunk on a reader thread, while a start restores the chunk
 * before it. Owner: the log's thread.
 */
public final class SubjectsReadAhead implements AutoCloseable {

  /** A shorter frame is not worth the handoff to another thread. */
  private static final int MIN_BYTES = 8 << 10;

  /** A footer that is read ahead takes about one part in so many of the heap at most. */
  private static final int HEAP_PARTS = 32;

  /** Runs on a reader thread, unless the owner claims it first. */
  private static final class Read implements Runnable {
    private final Chunk chunk;
    private final ChunkReader reader;
    private final AtomicBoolean isClaimed = new AtomicBoolean();
    private final CompletableFuture<@Nullable ChunkSubjects> result = new CompletableFuture<>();

    Read(Chunk chunk, ChunkReader reader) {
      this.chunk = chunk;
      this.reader = reader;
    }

    @Override
    public void run() {
      if (!isClaimed.getAndSet(true)) {
        try {
          result.complete(reader.subjects());
        } catch (IOException | RuntimeException | Error e) {
          result.complete(null); // the owner repeats the read, and reports its failure
        }
      }
    }
  }

  private final StoreFiles files;
  private final Executor readers;
  private final long heap;
  private final Frames frames = new Frames();
  private @Nullable Read current;

  /** Makes one for a log with so many bytes of heap. */
  public SubjectsReadAhead(StoreFiles files, Executor readers, long heap) {
    this.files = files;
    this.readers = readers;
    this.heap = heap;
  }

  /**
   * Returns the subjects of a chunk, or null if the caller has to read them, and begins to read
   * those of the next chunk. It waits only for a read that a thread has begun.
   */
  public @Nullable ChunkSubjects take(Chunk chunk, @Nullable Chunk next) {
    boolean isWanted = current != null && current.chunk.equals(chunk);
    ChunkSubjects subjects = finish();
    if (next != null
        && next.descriptor.subjectsLength() >= MIN_BYTES
        && ChunkIndex.guessHeapBytes(next.descriptor) <= heap / HEAP_PARTS) {
      current = new Read(next, files.reader(next, frames));
      try {
        readers.execute(current);
      } catch (RejectedExecutionException ending) {
        current = null;
      }
    }
    return isWanted ? subjects : null;
  }

  private @Nullable ChunkSubjects finish() {
    Read read = current;
    current = null;
    return read != null && read.isClaimed.getAndSet(true) ? read.result.join() : null;
  }

  /** Ends the read that is under way, so that the files may be closed. */
  @Override
  public void close() {
    finish();
  }
}
