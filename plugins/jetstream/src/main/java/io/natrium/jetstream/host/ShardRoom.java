package io.natrium.jetstream.host;

import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.options.MachineLimits;
import io.natrium.shared.log.files.DiskBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * What a machine has for file shards. It has room for as many as each get the buffers, caches and
 * log that a single one would, so that a stream is no slower for having neighbours. Immutable.
 *
 * @param processors those that the JVM may use, so a CPU quota counts
 * @param heap bytes of the memory budget
 * @param descriptors the limit on open files
 * @param maxStorage {@code max_file_store}, negative for no limit
 * @param volume bytes that are free on the disk or in the store
 */
@NullMarked
record ShardRoom(int processors, long heap, long descriptors, long maxStorage, long volume) {

  /** A busy shard also occupies threads that fsync and seal, and the loops of its clients. */
  private static final int PROCESSORS_PER_SHARD = 4;

  /** Not a GiB, because some collectors report a little less than {@code -Xmx}. */
  private static final long HEAP_PER_SHARD = 1_000_000_000;

  /** A shard may open about 320 files, and most descriptors are for connections. */
  private static final int DESCRIPTORS_PER_SHARD = 1024;

  /** The logs take at most about an eighth as much as the messages may. */
  private static final long STORAGE_PER_LOG = 1_000_000_000;

  private static final Path LIMITS = Path.of("/proc/self/limits");
  private static final String OPEN_FILES = "Max open files";

  /**
   * Measures this machine. Blocks.
   *
   * @param hasSeveral whether the store has, or is to have, several shards in any case
   */
  static ShardRoom measure(Path store, long heap, long maxStorage, boolean hasSeveral)
      throws IOException {
    int processors = Runtime.getRuntime().availableProcessors();
    // Measuring the volume reads the size of each file, and a single shard does not depend on it.
    return hasSeveral || least(processors / PROCESSORS_PER_SHARD, heap / HEAP_PER_SHARD) > 1
        ? new ShardRoom(processors, heap, readLimit(), maxStorage, MachineLimits.volume(store))
        : new ShardRoom(processors, heap, 0, maxStorage, 0);
  }

  /** Other systems than Linux give a JVM 10,240 descriptors or more. */
  private static long readLimit() throws IOException {
    if (Files.isReadable(LIMITS)) {
      for (String line : Files.readAllLines(LIMITS)) {
        if (line.startsWith(OPEN_FILES)) {
          String soft = line.substring(OPEN_FILES.length()).strip().split(" ", 2)[0];
          return soft.matches("\\d{1,18}") ? Long.parseLong(soft) : Long.MAX_VALUE;
        }
      }
    }
    return Long.MAX_VALUE;
  }

  /** How many shards it has room for. */
  int shards() {
    return least(
        processors / PROCESSORS_PER_SHARD, descriptors / DESCRIPTORS_PER_SHARD, wholeLogs());
  }

  /** How many logs of full size it has room for. Sealing and the indexes of chunks take heap. */
  int wholeLogs() {
    return least(heap / HEAP_PER_SHARD, logsOnDisk());
  }

  private long logsOnDisk() {
    // Otherwise the volume is sized for max_file_store, and the logs must fit into the rest.
    boolean isVolumeTheLimit = maxStorage < 0 || maxStorage > volume;
    return isVolumeTheLimit
        ? volume / STORAGE_PER_LOG
        : Math.min(maxStorage / STORAGE_PER_LOG, (volume - maxStorage) / DiskBudget.ALLOWANCE);
  }

  private static int least(long... counts) {
    long least = LongStream.of(counts).reduce(JetStreamOptions.MAX_FILE_SHARDS, Math::min);
    return (int) Math.max(1, least);
  }
}
