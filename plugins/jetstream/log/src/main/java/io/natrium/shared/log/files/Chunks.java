package io.natrium.shared.log.files;

import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.chunk.Bytes;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.shared.log.files.ChunkFile.Erasing;
import io.natrium.shared.log.files.ChunkFile.State;
import io.natrium.shared.log.format.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The sealed chunks of a log, by position, by file and by stream. Owner: the log's thread. */
public final class Chunks {

  // The class cache cannot hold the lambdas of Comparator's factories, and each takes 3 ms to link.
  private static final Comparator<Chunk> ORDER =
      (a, b) ->
          a.descriptor.first() == b.descriptor.first()
              ? Integer.compare(a.slot, b.slot)
              : Long.compare(a.descriptor.first(), b.descriptor.first());

  private static final int DAMAGED = 1;
  private static final int HAS_COPIES = 2;
  private static final int DAMAGED_FOOTER = 4;
  private static final int ADOPTED = 8;

  private final KeyRing keys;
  private final NavigableMap<Integer, ChunkFile> files = new TreeMap<>();
  private final Map<Long, NavigableSet<Chunk>> streams = new TreeMap<>();
  private final ArrayDeque<Integer> freeSlots = new ArrayDeque<>();
  private final List<Chunk> slots = new ArrayList<>();
  private final Set<ChunkFile> withGarbage = new LinkedHashSet<>();
  private final Set<ChunkFile> withCopies = new LinkedHashSet<>();

  /** Files that are being erased, have a damaged footer, or could not be cleared in place. */
  private final Set<ChunkFile> flagged = new LinkedHashSet<>();

  private final Set<ChunkFile> moving = new LinkedHashSet<>();

  private final Set<ChunkFile> dropped = new LinkedHashSet<>();

  private final Set<ChunkFile> adopted = new LinkedHashSet<>();

  /** Adopted files with foreign records, each with its segment unless a start has deleted that. */
  private final Map<ChunkFile, Optional<Segment>> uncleared = new LinkedHashMap<>();

  private boolean hasNewFiles;
  private long bytes;
  private long deadBytes;

  public Chunks(KeyRing keys) {
    this.keys = keys;
  }

  /** The files by number, without those that a checkpoint has dropped. */
  public NavigableMap<Integer, ChunkFile> files() {
    return files;
  }

  /** The chunks with live messages of each stream, by their first sequence. */
  public Map<Long, NavigableSet<Chunk>> streams() {
    return streams;
  }

  public Set<ChunkFile> withGarbage() {
    return withGarbage;
  }

  public Set<ChunkFile> flagged() {
    return flagged;
  }

  /** The files that a checkpoint has dropped, and that are not deleted yet. */
  public Set<ChunkFile> dropped() {
    return dropped;
  }

  /** The files that were segments, oldest first. */
  public Set<ChunkFile> adopted() {
    return adopted;
  }

  /** Bytes of all files that are not deleted yet. */
  public long bytes() {
    return bytes;
  }

  /** Bytes of the files that the next checkpoint can drop. */
  public long deadBytes() {
    long droppable = deadBytes;
    for (ChunkFile file : flagged) {
      droppable -= file.liveChunks == 0 && file.erasing() != Erasing.NO ? file.size : 0;
    }
    for (ChunkFile file : moving) {
      droppable -= file.liveChunks == 0 && file.erasing() == Erasing.NO ? file.size : 0;
    }
    return droppable;
  }

  /** Whether a sealing has added files that no checkpoint has yet. */
  public boolean hasNewFiles() {
    return hasNewFiles;
  }

  /** Notes that a checkpoint lists all files. */
  public void checkpointed() {
    hasNewFiles = false;
  }

  public Chunk at(long position) {
    return slots.get(Position.chunk(position));
  }

  /** Adds a file that a sealing has written, as yet without chunks. */
  public ChunkFile beginMoveIn(int number, long size) {
    ChunkFile file = addFile(number, size, State.MOVING_IN, Erasing.NO);
    moving.add(file);
    hasNewFiles = true;
    return file;
  }

  private ChunkFile addFile(int number, long size, State state, Erasing erasing) {
    if (files.containsKey(number)) {
      throw StoreError.violation("two chunk files have the number " + number);
    }
    ChunkFile file = new ChunkFile(number, size, state, erasing);
    files.put(number, file);
    bytes += size;
    deadBytes += size;
    return file;
  }

  /** Notes that a new file is also the file of a segment. */
  public void adopt(ChunkFile file, Adoption adoption, Segment segment) {
    addAdopted(file, adoption, Optional.of(segment));
  }

  private void addAdopted(ChunkFile file, Adoption adoption, Optional<Segment> segment) {
    file.adoption = adoption;
    adopted.add(file);
    if (!adoption.foreign().isEmpty()) {
      uncleared.put(file, segment);
    }
  }

  /**
   * Takes an adopted file whose foreign records no recovery needs any more; null if there is none.
   */
  public @Nullable ChunkFile takeUncleared() {
    for (Map.Entry<ChunkFile, Optional<Segment>> each : uncleared.entrySet()) {
      Optional<Segment> segment = each.getValue();
      if (segment.isEmpty() || segment.get().state() == Segment.State.DELETED) {
        ChunkFile file = each.getKey();
        uncleared.remove(file);
        return file;
      }
    }
    return null;
  }

  /** Notes that the foreign records of an adopted file are overwritten. */
  public void cleared(ChunkFile file) {
    file.adoption = Objects.requireNonNull(file.adoption).cleared();
  }

  /** Has an adopted file rewritten, whose foreign records could not be overwritten. */
  public void notCleared(ChunkFile file) {
    if (adopted.contains(file)) {
      markCopies(file);
      flagged.add(file);
    }
  }

  /** Adds a chunk whose messages are all live. */
  public Chunk add(
      ChunkFile file, long offset, long footerOffset, ChunkDescriptor descriptor, long weight) {
    if (freeSlots.isEmpty()) {
      freeSlots.add(slots.size());
      slots.add(null);
    }
    DataKey key = descriptor.isEncrypted() ? keys.find((int) descriptor.keyId()) : null;
    Chunk chunk =
        new Chunk(freeSlots.remove(), file, offset, footerOffset, descriptor, key, weight);
    slots.set(chunk.slot, chunk);
    file.chunks.add(chunk);
    deadBytes -= file.liveChunks++ == 0 ? file.size : 0;
    streams.computeIfAbsent(chunk.stream(), any -> new TreeSet<>(ORDER)).add(chunk);
    return chunk;
  }

  public void release(long position) {
    release(at(position), Position.ordinal(position), Position.size(position));
  }

  void release(Chunk chunk, int ordinal, long weight) {
    if (chunk.isLive(ordinal)) {
      chunk.release(ordinal, weight);
      released(chunk);
    }
  }

  /** Releases a message whose length is not known any more. */
  public void releaseLost(Chunk chunk, int ordinal) {
    release(chunk, ordinal, chunk.liveWeight / Math.max(1, chunk.live()));
  }

  public void releaseAll(Chunk chunk) {
    if (chunk.live() > 0) {
      chunk.releaseAll();
      released(chunk);
    }
  }

  private void released(Chunk chunk) {
    if (chunk.file.changed()) {
      withGarbage.add(chunk.file);
    }
    if (chunk.live() == 0) {
      NavigableSet<Chunk> ofStream = streams.get(chunk.stream());
      ofStream.remove(chunk);
      if (ofStream.isEmpty()) {
        streams.remove(chunk.stream());
      }
      deadBytes += --chunk.file.liveChunks == 0 ? chunk.file.size : 0;
    }
  }

  /** Has every file overwritten that may hold a message that is released. */
  public void erase(long position) {
    erase(at(position).file);
    withCopies.forEach(this::erase);
  }

  public void erase(ChunkFile file) {
    if (file.erasing() == Erasing.NO) {
      file.become(Erasing.REWRITE);
      flagged.add(file);
    }
  }

  public void footerDamaged(ChunkFile file) {
    file.hasDamagedFooter = true;
    flagged.add(file);
  }

  /** Notes that a sealing begins to copy messages of a file. */
  public void beginMoveOut(ChunkFile file) {
    file.become(State.MOVING_OUT);
    moving.add(file);
    markCopies(file);
  }

  /** Notes that the sealing has ended which has read or written a file. */
  public void endMove(ChunkFile file) {
    file.become(State.SEALED);
    moving.remove(file);
  }

  private void markCopies(ChunkFile file) {
    file.hasCopies = true;
    withCopies.add(file);
  }

  /** Notes that every message of a file that can be read has moved. */
  public void rewritten(ChunkFile file) {
    file.hasDamagedFooter = false;
    if (file.erasing() == Erasing.NO) {
      flagged.remove(file);
    } else {
      file.become(Erasing.WIPE);
    }
  }

  public void wiped(ChunkFile file) {
    file.become(Erasing.NO);
    file.hasCopies = false;
    withCopies.remove(file);
    flagged.remove(file);
  }

  /** Passes the files that a checkpoint needs with their states, and returns the others. */
  public List<ChunkFile> describe(BiConsumer<ChunkFile, Bytes> checkpoint) {
    List<ChunkFile> unused = new ArrayList<>();
    Bytes state = new Bytes();
    for (ChunkFile file : files.values()) {
      if (!file.isMoving() && file.liveChunks < file.chunks.size()) {
        freeDeadChunks(file);
      }
      if (file.isDroppable()) {
        unused.add(file);
      } else {
        write(file, state.position(0));
        checkpoint.accept(file, state);
      }
    }
    return unused;
  }

  private void freeDeadChunks(ChunkFile file) {
    for (Chunk chunk : file.chunks) {
      if (chunk.live() == 0) {
        slots.set(chunk.slot, null);
        freeSlots.add(chunk.slot);
      }
    }
    file.chunks.removeIf(chunk -> chunk.live() == 0);
  }

  private static void write(ChunkFile file, Bytes to) {
    Adoption adoption = file.adoption;
    int damage = (file.isDamaged ? DAMAGED : 0) | (file.hasDamagedFooter ? DAMAGED_FOOTER : 0);
    to.put(damage | (file.hasCopies ? HAS_COPIES : 0) | (adoption == null ? 0 : ADOPTED));
    to.put(file.erasing().ordinal());
    if (adoption != null) {
      adoption.write(to);
    }
    to.put(file.liveChunks);
    for (Chunk chunk : file.chunks) {
      if (chunk.live() > 0) {
        chunk.write(to);
      }
    }
  }

  /** Adds a file as a checkpoint describes it. */
  public void restore(int number, long size, Bytes from) {
    int flags = from.getInt();
    ChunkFile file = addFile(number, size, State.SEALED, Erasing.values()[from.getInt()]);
    file.isDamaged = (flags & DAMAGED) != 0;
    if ((flags & ADOPTED) != 0) {
      addAdopted(file, Adoption.read(from), Optional.empty());
    }
    if ((flags & HAS_COPIES) != 0) {
      markCopies(file);
    }
    if ((flags & DAMAGED_FOOTER) != 0) {
      footerDamaged(file);
    }

    if (file.erasing() != Erasing.NO) {
      flagged.add(file);
    }
    for (int left = from.getInt(); left > 0; left--) {
      ChunkDescriptor descriptor = ChunkDescriptor.read(from);
      long offset = from.get();
      long footerOffset = file.isAdopted() ? from.get() : offset + descriptor.blocksLength();
      add(file, offset, footerOffset, descriptor, from.get()).readReleased(from);
    }
    file.changed();
    if (file.garbage() > 0) {
      withGarbage.add(file);
    }
  }

  /** Forgets a file without live messages. It takes its space until it is {@link #deleted}. */
  public void drop(ChunkFile file) {
    file.become(State.DROPPED);
    freeDeadChunks(file);
    files.remove(file.number);
    dropped.add(file);
    withGarbage.remove(file);
    adopted.remove(file);
    uncleared.remove(file);
    withCopies.remove(file);
    flagged.remove(file);
    deadBytes -= file.size;
  }

  public void deleted(ChunkFile file) {
    file.become(State.DELETED);
    dropped.remove(file);
    bytes -= file.size;
    if (deadBytes < 0 || deadBytes > bytes) {
      throw StoreError.violation(deadBytes + " of " + bytes + " bytes are dead");
    }
  }
}
