package io.natrium.shared.log.files;

import io.natrium.shared.log.task.Backoff;
import java.util.ArrayList;
import java.util.List;

/** A file with chunks of one large stream, or of many small ones. Owner: the log's thread. */
public final class ChunkFile {

  /** How far a file is on the way to being overwritten. The order is part of the file format. */
  public enum Erasing {
    NO,

    /** It has an erased message, so the others have to move. */
    REWRITE,

    /** They have moved. It is overwritten once a checkpoint says where they are. */
    WIPE
  }

  public final int number;
  public final long size;

  /** Its chunks in order. Those without live messages leave at the next checkpoint. */
  public final List<Chunk> chunks = new ArrayList<>(1);

  public final Backoff backoff = new Backoff();

  public int liveChunks;
  public Erasing erasing = Erasing.NO;

  /** Whether a live message is damaged. Only an erasure rewrites the file then. */
  public boolean isDamaged;

  /** Whether a footer is damaged, which a rewrite mends. */
  public boolean hasDamagedFooter;

  /** Whether it may hold copies of messages that have moved, which an erasure must reach. */
  boolean hasCopies;

  /** Whether messages are moving into or out of it, so that it and its slots have to stay. */
  public boolean isBusy;

  /** Bytes that no live message needs, -1 if they have to be counted again. */
  private long garbage;

  ChunkFile(int number, long size) {
    this.number = number;
    this.size = size;
  }

  /** Notes that a message was released; true if it is the first since {@link #garbage}. */
  boolean changed() {
    boolean wasKnown = garbage >= 0;
    garbage = -1;
    return wasKnown;
  }

  public long garbage() {
    if (garbage < 0) {
      garbage = size;
      for (Chunk chunk : chunks) {
        garbage -= chunk.liveBytes();
      }
    }
    return garbage;
  }

  /** Whether it belongs to one stream that deletes from the front, so that it goes by itself. */
  public boolean isDraining() {
    return !hasCopies
        && chunks.stream()
            .allMatch(each -> each.stream() == chunks.get(0).stream() && each.isReleasedInOrder());
  }

  @Override
  public String toString() {
    return StoreFiles.CHUNKS + "/" + number;
  }
}
