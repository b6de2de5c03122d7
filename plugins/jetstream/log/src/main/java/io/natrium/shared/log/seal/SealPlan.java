package io.natrium.shared.log.seal;

import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Segment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What one sealing moves into new chunks.
 *
 * @param segments of the write-ahead log, oldest first
 * @param runs chunks that follow each other in a stream; those of a run may become one
 * @param files whose chunks are all among the runs
 */
public record SealPlan(List<Segment> segments, List<List<Chunk>> runs, List<ChunkFile> files) {

  /** Moves the messages out of some files. */
  public static SealPlan rewrite(List<ChunkFile> files, Chunks chunks) {
    Comparator<Chunk> order =
        Comparator.comparingLong(Chunk::stream).thenComparingLong(each -> each.descriptor.first());
    List<List<Chunk>> runs = new ArrayList<>();
    Chunk former = null;
    for (Chunk chunk :
        files.stream().flatMap(file -> file.chunks.stream()).sorted(order).toList()) {
      if (chunk.live() > 0) {
        if (former == null || chunks.streams().get(chunk.stream()).lower(chunk) != former) {
          runs.add(new ArrayList<>());
        }
        runs.get(runs.size() - 1).add(chunk);
        former = chunk;
      }
    }
    return new SealPlan(List.of(), runs, files);
  }

  /** The files that are read. */
  Stream<ChunkFile> sourceFiles() {
    return Stream.concat(files.stream(), runs.stream().flatMap(List::stream).map(each -> each.file))
        .distinct();
  }
}
