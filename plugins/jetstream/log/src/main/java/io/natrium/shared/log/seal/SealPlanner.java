package io.natrium.shared.log.seal;

import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.ChunkFile.Erasing;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.DiskBudget.Level;
import io.natrium.shared.log.files.Reserve;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Chooses what is sealed, merged or compacted next. Owner: the log's thread. */
public final class SealPlanner {

  /** So many small chunks in a row become one. Each message is copied once per factor. */
  private static final int MERGE_FACTOR = 8;

  /** Each start and each erasure ends a segment, however small. */
  private static final int MAX_SMALL_SEGMENTS = 8;

  private final Segments segments;
  private final Chunks chunks;
  private final Candidates candidates;
  private final Reserve reserve;
  private final LongSupplier clock;
  private final long segmentSize;
  private final int keptSegments;

  /** Streams that may have chunks to merge. */
  private final Set<Long> grown = new LinkedHashSet<>();

  private Level level = Level.ROOMY;
  private boolean isLogFull;
  private boolean isQuiet;

  public SealPlanner(
      Segments segments,
      Chunks chunks,
      Candidates candidates,
      Reserve reserve,
      long segmentSize,
      int keptSegments,
      LongSupplier clock) {
    this.clock = clock;
    this.segments = segments;
    this.chunks = chunks;
    this.candidates = candidates;
    this.reserve = reserve;
    this.segmentSize = segmentSize;
    this.keptSegments = keptSegments;
  }

  /** Says how full the store and the write-ahead log are, and whether writes have paused. */
  public void observe(Level newLevel, boolean newLogFull, boolean newQuiet) {
    level = newLevel;
    isLogFull = newLogFull;
    isQuiet = newQuiet;
  }

  /** Says that a stream has a new chunk. */
  public void grown(long stream) {
    grown.add(stream);
  }

  /** Whether the log holds enough messages to seal them just because writes have paused. */
  public boolean isWorthEmptying() {
    long live = 0;
    for (Segment segment : segments.order()) {
      live += segment.isDamaged() ? 0 : segment.live();
    }
    return live >= keptSegments * segmentSize / 8;
  }

  /** The most urgent work, null if there is none. */
  @Nullable SealPlan next() {
    SealPlan plan = isLogFull ? oldSegments() : null;
    plan = plan == null ? flaggedFile() : plan;
    plan = plan == null ? oldSegments() : plan;
    plan = plan == null && level == Level.ROOMY ? smallChunks() : plan;
    plan = plan == null ? sparseFiles() : plan;
    plan = plan == null && level == Level.FULL ? adoptedFile() : plan;
    return plan == null && level == Level.TIGHT ? smallChunks() : plan;
  }

  /** On a disk that is nearly full, only what frees much may take the last space. */
  private boolean isAffordable(long live, long size) {
    return 2 * live <= size || reserve.hasRoomFor(2 * live);
  }

  private @Nullable SealPlan flaggedFile() {
    // An erased file takes its space twice until a checkpoint has let it be wiped and deleted.
    if (level != Level.ROOMY
        && (chunks.deadBytes() >= segmentSize
            || chunks.flagged().stream().anyMatch(file -> file.erasing() == Erasing.WIPE))) {
      return null;
    }
    for (ChunkFile file : chunks.flagged()) {
      boolean isWanted =
          file.erasing() == Erasing.REWRITE || file.erasing() == Erasing.NO && !file.isDamaged;
      if (isWanted
          && file.backoff.isDue(clock.getAsLong())
          && isAffordable(file.size - file.garbage(), file.size)) {
        return SealPlan.rewrite(List.of(file), chunks);
      }
    }
    return null;
  }

  /** Messages stay in the log for a while, because those of a work queue are gone by then. */
  private @Nullable SealPlan oldSegments() {
    List<Segment> order = segments.order();
    long newer = order.stream().mapToLong(segment -> segment.size()).sum();
    boolean isAllDue =
        isLogFull
            || level != Level.ROOMY
            || isQuiet && isWorthEmptying()
            || order.stream().filter(SealPlanner::isSealable).count()
                > (long) MAX_SMALL_SEGMENTS * keptSegments;
    List<Segment> chosen = new ArrayList<>();
    long live = 0;
    for (Segment segment : order) {
      newer -= segment.size();
      if (!isSealable(segment)
          || segment.backoff.isAtMax() && !segment.backoff.isDue(clock.getAsLong())) {
        continue;
      }
      boolean isDue =
          isAllDue
              || segment.isCompacted
              || segment.hasRemnants()
              || newer >= keptSegments * segmentSize;
      boolean isAlone = segment.backoff.hasFailed() || mayAdopt(segment);
      if (!isDue
          || !segment.backoff.isDue(clock.getAsLong())
          || live > 0 && (isAlone || live + segment.live() > segmentSize)) {
        break;
      }
      if (isAffordable(segment.live(), segment.size())) {
        chosen.add(segment);
        live += isAlone ? segmentSize : segment.live();
      }
    }
    return chosen.isEmpty() ? null : new SealPlan(chosen, List.of(), List.of());
  }

  /** A copy is a little smaller, which counts once the store is nearly full. */
  boolean mayAdopt(Segment segment) {
    return level == Level.ROOMY && !segment.hasRemnants() && candidates.has(segment);
  }

  private static boolean isSealable(Segment segment) {
    return segment.isCheckpointed() && segment.live() > 0 && !segment.isDamaged();
  }

  private @Nullable SealPlan sparseFiles() {
    List<ChunkFile> sparse = new ArrayList<>();
    for (ChunkFile file : chunks.withGarbage()) {
      if (file.backoff.isDue(clock.getAsLong()) && isSparse(file)) {
        sparse.add(file);
      }
    }
    if (sparse.isEmpty()) {
      return null;
    }
    sparse.sort(Comparator.comparingDouble(file -> -(double) file.garbage() / file.size));
    List<ChunkFile> chosen = new ArrayList<>();
    long live = 0;
    for (ChunkFile file : sparse) {
      live += file.backoff.hasFailed() ? segmentSize : file.size - file.garbage();
      if (!chosen.isEmpty() && live > segmentSize
          || !isAffordable(file.size - file.garbage(), file.size)) {
        break;
      }
      chosen.add(file);
    }
    return chosen.isEmpty() ? null : SealPlan.rewrite(chosen, chunks);
  }

  /** The limits of streams do not count the overhead of adopted files, so it has to make way. */
  private @Nullable SealPlan adoptedFile() {
    return chunks.adopted().stream()
        .filter(file -> file.liveChunks > 0 && !file.isDamaged && file.erasing() == Erasing.NO)
        .filter(file -> file.backoff.isDue(clock.getAsLong()))
        .max(Comparator.comparingDouble(file -> (double) file.overhead() / file.size))
        .filter(file -> isAffordable(file.size, file.size))
        .map(file -> SealPlan.rewrite(List.of(file), chunks))
        .orElse(null);
  }

  private boolean isSparse(ChunkFile file) {
    long garbage = file.garbage();
    if (file.liveChunks == 0 || file.isDamaged || file.erasing() != Erasing.NO || garbage == 0) {
      return false;
    }
    return switch (level) {
      case FULL -> true;
      case TIGHT -> 8 * garbage >= file.size;
      case ROOMY -> 2 * garbage >= file.size && (isQuiet || !file.isDraining());
    };
  }

  private @Nullable SealPlan smallChunks() {
    List<List<Chunk>> runs = new ArrayList<>();
    long bytes = 0;
    for (Iterator<Long> all = grown.iterator(); all.hasNext() && bytes < segmentSize / 2; ) {
      NavigableSet<Chunk> ofStream = chunks.streams().get(all.next());
      List<Chunk> run = ofStream == null ? List.of() : mergeable(ofStream);
      if (run.isEmpty()) {
        all.remove();
      } else {
        runs.add(run);
        bytes += run.stream().mapToLong(Chunk::liveBytes).sum();
      }
    }
    return runs.isEmpty() || !isAffordable(bytes, bytes)
        ? null
        : new SealPlan(List.of(), runs, List.of());
  }

  /** Small neighbours of which none is a large part, so that no message is copied too often. */
  private List<Chunk> mergeable(NavigableSet<Chunk> ofStream) {
    List<Chunk> small = new ArrayList<>();
    for (Chunk chunk : ofStream) {
      if (!small.isEmpty() && !(isSmall(chunk) && follows(small.get(small.size() - 1), chunk))) {
        List<Chunk> run = balanced(small);
        if (!run.isEmpty()) {
          return run;
        }
        small.clear();
      }
      if (isSmall(chunk)) {
        small.add(chunk);
      }
    }
    return balanced(small);
  }

  private boolean isSmall(Chunk chunk) {
    return chunk.liveBytes() < segmentSize / (2 * MERGE_FACTOR)
        && chunk.live() < ChunkDescriptor.MAX_COUNT / MERGE_FACTOR
        && !chunk.isFull
        && chunk.file.backoff.isDue(clock.getAsLong())
        && !chunk.file.isDamaged;
  }

  private static boolean follows(Chunk former, Chunk chunk) {
    return former.descriptor.last() < chunk.descriptor.first() && former.key == chunk.key;
  }

  private List<Chunk> balanced(List<Chunk> small) {
    for (int from = 0; from + MERGE_FACTOR <= small.size(); from++) {
      long bytes = 0;
      long largest = 0;
      int best = from;
      for (int to = from; to < small.size() && bytes < segmentSize / 2; to++) {
        bytes += small.get(to).liveBytes();
        largest = Math.max(largest, small.get(to).liveBytes());
        best = bytes >= largest * MERGE_FACTOR / 2 ? to + 1 : best;
      }
      if (best - from >= MERGE_FACTOR) {
        return List.copyOf(small.subList(from, best));
      }
    }
    return List.of();
  }
}
