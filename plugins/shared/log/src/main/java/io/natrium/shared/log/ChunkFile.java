package io.natrium.shared.log;

import java.util.ArrayList;
import java.util.List;

/** A file with chunks of one large stream, or of many small ones. Owner: the log's thread. */
final class ChunkFile {

  /** How far a file is on the way to being overwritten. The order is part of the file format. */
  enum Erasing {
    NO,

    /** It has an erased message, so the others have to move. */
    REWRITE,

    /** They have moved. It is overwritten once a checkpoint says where they are. */
    WIPE
  }

  final int number;
  final long size;

  /** Its chunks in order. Those without live messages leave at the next checkpoint. */
  final List<Chunk> chunks = new ArrayList<>(1);

  final Backoff backoff = new Backoff();

  int liveChunks;
  Erasing erasing = Erasing.NO;

  /** Whether a live message is damaged. Only an erasure rewrites the file then. */
  boolean isDamaged;

  /** Whether a footer is damaged, which a rewrite mends. */
  boolean hasDamagedFooter;

  /** Whether it may hold copies of messages that have moved, which an erasure must reach. */
  boolean hasCopies;

  /** Whether messages are moving into or out of it, so that it and its slots have to stay. */
  boolean isBusy;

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

  long garbage() {
    if (garbage < 0) {
      garbage = size;
      for (Chunk chunk : chunks) {
        garbage -= chunk.liveBytes();
      }
    }
    return garbage;
  }

  /** Whether it belongs to one stream that deletes from the front, so that it goes by itself. */
  boolean isDraining() {
    return !hasCopies
        && chunks.stream()
            .allMatch(each -> each.stream() == chunks.get(0).stream() && each.isReleasedInOrder());
  }

  @Override
  public String toString() {
    return StoreFiles.CHUNKS + "/" + number;
  }
}
