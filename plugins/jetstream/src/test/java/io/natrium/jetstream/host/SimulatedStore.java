package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;

import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.SimulatedDisk;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.raft.SimulatedWorkers;
import io.natrium.spi.memory.MemoryBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The store of a server, which outlives its processes: a real {@link JournalLog} with small
 * segments on a {@link SimulatedDisk}. The lock, the identity and the reserve are real files.
 * Owner: the thread of the test.
 */
@NullMarked
final class SimulatedStore {

  private static final int CACHE = 160 << 10;
  private static final int HEAP = 16 << 20;

  /** So long that only {@link #scrub} brings a scrub about. */
  private static final Duration SCRUB_INTERVAL = Duration.ofDays(10_000);

  final SimulatedDisk disk = new SimulatedDisk();
  final LogProbe probe;
  final Path directory;

  /** The configured archives, each with its prefix in the bucket. */
  final Map<String, String> archives = new TreeMap<>(Map.of(SimulatedBucket.ARCHIVE, ""));

  // These take effect with the next start.
  int segmentSize = 48 << 10;
  Encryption encryption = Encryption.NONE;

  /** The max ns of an fsync, a sealing or a deletion. */
  long slowness = 4 * MILLISECOND;

  /** The max ns of a read. */
  long loadTime = MILLISECOND / 10;

  /** Whether fsyncs, sealings and deletions wait. */
  boolean isHanging;

  /**
   * Whether reads of worker threads fail. One that blocks the shard succeeds: the shard would
   * repeat it until the disk answers, and no simulated time can pass meanwhile.
   */
  boolean isUnreadable;

  /** The ns by which the wall clock of its machine is ahead. */
  long clockAhead;

  private final SimulatedWorld world;
  private @Nullable JournalLog log;

  /** The ns until the shard hears of the worker's task that runs; -1 outside of one. */
  private long resultDelay = -1;

  private @Nullable Runnable nextScrub;
  private int scrubsLeft;

  SimulatedStore(SimulatedWorld world) {
    this.world = world;
    probe = new LogProbe(world);
    // A copy has two files for an adopted segment, whose deletions would overflow an endless room.
    full(false);
    disk.onAdoption = () -> world.coverage.add(Event.SEGMENT_ADOPTED);
    directory = world.newDirectory();
    world.onClose(this::unlock);
  }

  /** A copy of the directory as it is now. */
  SimulatedStore copy() throws IOException {
    SimulatedStore copy = new SimulatedStore(world);
    disk.copyTo(copy.disk, directory, copy.directory);
    archives.keySet().forEach(name -> copy.archives.put(name, ""));
    try (var files = Files.walk(directory)) {
      for (Path file :
          files
              .skip(1)
              .filter(each -> !each.endsWith("LOCK") && !each.endsWith("RESERVE"))
              .toList()) {
        Files.copy(file, copy.directory.resolve(directory.relativize(file)));
      }
    }
    return copy;
  }

  /** Opens the log for a new process. */
  RecordLog open(SimulatedWorld.Node process, Executor shard) throws IOException {
    unlock();
    nextScrub = null;
    Executor owner =
        task -> {
          if (resultDelay < 0) {
            shard.execute(task);
          } else {
            world.after(resultDelay, () -> process.run(() -> shard.execute(task)));
          }
        };
    log =
        new JournalLog(
            directory,
            disk,
            new JournalLog.Settings(segmentSize, 0, SCRUB_INTERVAL.toMillis(), encryption),
            new JournalLog.Resources(
                disk,
                new DiskBudget(() -> -1),
                task -> work(process, loadTime, task),
                CACHE,
                MemoryBudget.of(1L << 40),
                HEAP,
                world::now,
                world.random.nextLong()),
            owner,
            new SimulatedWorkers(
                task -> write(process, task),
                (delay, task) -> schedule(delay, () -> process.run(task))));
    return probe.watch(log, process);
  }

  private void write(SimulatedWorld.Node process, Runnable task) {
    work(
        process,
        slowness,
        () -> {
          if (isHanging) {
            world.after(MILLISECOND, () -> write(process, task));
          } else {
            task.run();
          }
        });
  }

  /** Runs a task of a worker thread. The shard goes on both before it and before its result. */
  void work(SimulatedWorld.Node process, long maxTime, Runnable task) {
    long time = world.random.nextLong(maxTime);
    world.after(
        time / 2,
        () ->
            process.run(
                () -> {
                  resultDelay = time / 2;
                  disk.isReadFailing = isUnreadable;
                  task.run();
                  disk.isReadFailing = false;
                  resultDelay = -1;
                }));
  }

  private void schedule(long delay, Runnable task) {
    if (delay < TimeUnit.DAYS.toNanos(1)) {
      world.after(delay, task);
    } else {
      nextScrub = task;
      continueScrub();
    }
  }

  /** Has the log scrub each of its files now. */
  void scrub() {
    scrubsLeft = 2 * disk.fileCount() + 2; // checkpoints add files meanwhile
    continueScrub();
  }

  private void continueScrub() {
    if (scrubsLeft > 0 && nextScrub != null) {
      scrubsLeft--;
      world.after(slowness, nextScrub);
      nextScrub = null;
    }
  }

  /** Waits until a scrub has ended. */
  void awaitScrub() {
    scrub();
    world.await("the scrub", () -> scrubsLeft == 0);
  }

  void full(boolean isFull) {
    disk.room = isFull ? 0 : Integer.MAX_VALUE;
  }

  /** Damages the message that {@link SimulatedClients} has published with an ID. */
  void damage(String id) {
    disk.damage("Nats-Msg-Id: " + id + "\r\n");
  }

  /** Damages a few neighbouring records in the last segment. */
  void damageTail() {
    disk.damageLastFile(directory.resolve("journal"), world.random);
  }

  /** Does what the system does for a process that has ended. */
  private void unlock() throws IOException {
    if (log != null) {
      disk.kill();
      log.abort();
    }
  }
}
