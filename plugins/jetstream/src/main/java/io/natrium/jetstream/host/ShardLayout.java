package io.natrium.jetstream.host;

import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * How many file shards a store has on a machine, and how large their logs are. Immutable.
 *
 * @param count new streams go to the shards below this number
 * @param sharing all shards of streams, which divide the heap
 * @param wholeLogs the shards divide the disk space of so many logs of full size
 */
@NullMarked
record ShardLayout(int count, int sharing, int wholeLogs) {

  static final long MIN_SEGMENT = 2 << 20;

  /**
   * The layout of a store.
   *
   * @param configured {@code file_shards}, 0 if it is not set
   * @param existing the numbers of the store's shards; empty for a new store
   */
  static ShardLayout of(ShardRoom room, int configured, Set<Integer> existing) {
    int kept =
        existing.stream().mapToInt(at -> at + 1).max().orElse(JetStreamOptions.MAX_FILE_SHARDS);
    int count = configured > 0 ? configured : Math.min(room.shards(), kept);
    int missing = (int) IntStream.range(0, count).filter(at -> !existing.contains(at)).count();
    int sharing = existing.size() + missing;
    return new ShardLayout(count, sharing, Math.min(sharing, room.wholeLogs()));
  }

  /** Bytes of a segment of each shard's log. */
  long segmentSize() {
    return Math.max(MIN_SEGMENT, JournalLog.Settings.durable().segmentSize() * wholeLogs / sharing);
  }

  /** Bytes by which the files may exceed {@code max_file_store}. */
  long allowance() {
    return DiskBudget.ALLOWANCE * wholeLogs;
  }

  /** What an operator who has not set {@code file_shards} should know. */
  Optional<String> advice(ShardRoom room) {
    if (room.shards() > count) {
      return Optional.of(
          ("This machine has room for %d file shards, and the store has %d. If several streams"
                  + " are busy, set file_shards: %1$d to spread new streams over more cores")
              .formatted(room.shards(), count));
    }
    if (sharing > count) {
      return Optional.of(
          ("The store has %d file shards, and this machine has room for %d. All serve their"
                  + " streams, but only that many get new ones unless file_shards is set")
              .formatted(sharing, count));
    }
    return Optional.empty();
  }
}
