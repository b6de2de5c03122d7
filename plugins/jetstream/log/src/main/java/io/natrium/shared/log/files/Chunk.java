package io.natrium.shared.log.files;

import io.natrium.shared.log.chunk.Bytes;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.Deletions;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.format.Position;
import java.io.IOException;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** A sealed chunk in the store, and which of its messages are released. Owner: the log's thread. */
public final class Chunk {

  /** Its place in the table, which positions name. */
  public final int slot;

  public final ChunkFile file;
  final long offset;

  /** Where its footer is in the file: behind its blocks, unless the file is adopted. */
  final long footerOffset;

  public final ChunkDescriptor descriptor;

  /** Null unless it is encrypted and the key is there. */
  public final @Nullable DataKey key;

  /** The sum of {@link Position#size} over all messages that were sealed. */
  final long weight;

  /** The same over those that are not released. */
  long liveWeight;

  /** What the cache has of it. */
  public BlockCache.@Nullable Entry cached;

  /** Whether it could take no more messages, so that a merge would only cut it again. */
  public boolean isFull;

  /** Whether only the chunk has the index of its messages. */
  public boolean isPagedOut;

  /** Its index while its messages move, if it was paged out. */
  public @Nullable ChunkIndex movingIndex;

  /** Ordinals of released messages; null while there are none, and once all are. */
  private @Nullable BitSet released;

  /** The same as a checkpoint stores them, null if they have changed. */
  private byte @Nullable [] encoded;

  private int live;

  Chunk(
      int slot,
      ChunkFile file,
      long offset,
      long footerOffset,
      ChunkDescriptor descriptor,
      @Nullable DataKey key,
      long weight) {
    this.slot = slot;
    this.file = file;
    this.offset = offset;
    this.footerOffset = footerOffset;
    this.descriptor = descriptor;
    this.key = key;
    this.weight = weight;
    liveWeight = weight;
    live = descriptor.count();
  }

  /** Where a byte of the chunk is in the file. */
  long inFile(int at) {
    return at < descriptor.blocksLength()
        ? offset + at
        : footerOffset + at - descriptor.blocksLength();
  }

  public long stream() {
    return descriptor.stream();
  }

  /** Whether a message lies in its range, be it released or not. */
  public boolean covers(long stream, long sequence) {
    return stream() == stream && descriptor.first() <= sequence && sequence <= descriptor.last();
  }

  /** Number of messages that are not released. */
  public int live() {
    return live;
  }

  public boolean isLive(int ordinal) {
    return released == null ? live > 0 : !released.get(ordinal);
  }

  /** The position of a message whose subject, headers and payload have a length. */
  public long position(int ordinal, int length) {
    return Position.inChunk(slot, ordinal, length);
  }

  /** The sequence of a message if the chunk has no gaps, else 0. Needs no index. */
  public long sequenceWithoutGaps(int ordinal) {
    return descriptor.hasGaps() ? 0 : descriptor.first() + ordinal;
  }

  /** Releases a message that is live. */
  void release(int ordinal, long itsWeight) {
    if (released == null) {
      released = new BitSet(0);
    }
    released.set(ordinal);
    encoded = null;
    liveWeight -= itsWeight;
    if (--live == 0) {
      releaseAll();
    }
  }

  void releaseAll() {
    released = null;
    live = 0;
    liveWeight = 0;
  }

  /** A copy of the released ordinals, for another thread. */
  public BitSet released() {
    BitSet copy = released == null ? new BitSet(0) : (BitSet) released.clone();
    copy.set(0, live == 0 ? descriptor.count() : 0);
    return copy;
  }

  /** Whether the released messages, if any, are the first ones. */
  boolean isReleasedInOrder() {
    return released == null || released.length() == descriptor.count() - live;
  }

  /** Only a start can count its subjects again without the entries that damage has taken. */
  public IOException lacksEntries() {
    return new IOException(
        "Damage in the file " + file + " has taken messages and their index; restart the server");
  }

  /** Its share of the file, without that of released messages. An estimate. */
  public long liveBytes() {
    return Math.max(0, descriptor.length() * liveWeight / weight);
  }

  /** Writes what a checkpoint says of a chunk with live messages. */
  void write(Bytes to) {
    descriptor.write(to);
    to.put(offset);
    if (file.isAdopted()) {
      to.put(footerOffset);
    }
    to.put(weight).put(weight - liveWeight);
    if (encoded == null) {
      encoded = Deletions.encode(released == null ? new BitSet(0) : released);
    }
    to.put(encoded, 0, encoded.length);
  }

  /** Reads what {@link #write} wrote behind the weight. */
  void readReleased(Bytes from) {
    liveWeight -= from.get();
    BitSet ordinals = Deletions.decode(from);
    live -= ordinals.cardinality();
    released = ordinals.isEmpty() ? null : ordinals;
  }
}
