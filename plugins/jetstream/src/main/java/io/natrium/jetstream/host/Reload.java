package io.natrium.jetstream.host;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Pause;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the shards to rest before a reload, and carries over what no log has. The kernel holds the
 * clients' messages meanwhile. Thread: any; each shard works on its own streams.
 */
@NullMarked
public final class Reload {
  private static final Logger LOG = LoggerFactory.getLogger(Reload.class);

  /**
   * Whether a mirror answers gets, and the consumers with {@code mem_storage} of a stream in files.
   */
  private static final String READERS = "jetstream/readers-v1";

  /** What only a leader has: open batches and pinned clients. */
  private static final String LEADERS = "jetstream/leaders-v1";

  private static final Duration MAX_DRAIN = Duration.ofSeconds(3);

  /** Under a flood the queues are never empty. */
  private static final Duration MAX_REPLAY = Duration.ofMillis(200);

  private final LeftState left;
  private final Pause pause;
  private final List<Shard> shards;
  private final ScheduledExecutorService timer;
  private final Map<LeftState.Name, byte[]> readers;
  private final Map<LeftState.Name, byte[]> leaders;

  Reload(LeftState left, Pause pause, List<Shard> shards, ScheduledExecutorService timer) {
    this.left = left;
    this.pause = pause;
    this.shards = shards;
    this.timer = timer;
    readers = left.byStream(READERS);
    leaders = left.byStream(LEADERS);
  }

  /** Adds to what a log has given, before a stream drops the messages that no consumer wants. */
  void recovered(Shard shard) {
    ShardConsumers consumers = shard.table().consumers();
    for (Stream stream : shard.table().all()) {
      byte[] state = readers.getOrDefault(LeftState.Name.of(stream), new byte[0]);
      Packed from = new Packed(state, 0, state.length);
      if (from.getFlag()) {
        stream.copying().caughtUp();
      }
      while (from.hasMore()) {
        Record record = new Record().set(RecordType.CONSUMER, stream.number(), 0, from.getSigned());
        byte[] bytes = from.getBlock();
        int name = from.getCount(bytes.length);
        record.message().wrap(bytes).subject(0, name).payload(name, bytes.length - name);
        consumers.restore(record);
      }
    }
    if (pause.isOn()) {
      consumers.rest(true, shard.now());
      pause
          .whenOver()
          .thenCompose(
              replayed ->
                  when(
                      shard,
                      shard.queues()::isDrained,
                      MAX_REPLAY,
                      () -> consumers.rest(false, shard.now())));
    }
  }

  /** All shards have recovered. */
  void opened() {
    readers.clear();
    left.leaveByStream(READERS, Map.of());
    left.leaveByStream(LEADERS, Map.of());
  }

  /** Gives the streams that this server leads what they had, before the pause ends. */
  public CompletionStage<Void> takeOver() {
    return leaders.isEmpty()
        ? CompletableFuture.completedStage(null)
        : onAll(shard -> when(shard, () -> true, Duration.ZERO, () -> takeOver(shard)))
            .thenRun(leaders::clear);
  }

  private void takeOver(Shard shard) {
    for (Stream stream : shard.table().all()) {
      byte[] state = leaders.remove(LeftState.Name.of(stream));
      if (state != null && stream.decides() && pause.isOn()) {
        Packed from = new Packed(state, 0, state.length);
        stream.ingest().takeOverBatches(from, shard.now());
        shard.table().consumers().takeOverPins(stream.number(), from, shard.now());
      }
    }
  }

  /** Completes when the shards have dealt with all that came before the pause. */
  public CompletionStage<Void> rest() {
    return onAll(this::rest);
  }

  private CompletionStage<Void> rest(Shard shard) {
    shard.execute(() -> shard.sources().end());
    return when(
            shard,
            shard.queues()::isIdle,
            MAX_DRAIN,
            () -> shard.table().consumers().rest(true, shard.now()))
        .thenCompose(
            idle -> when(shard, () -> isCommitted(shard), MAX_DRAIN, () -> handOver(shard)));
  }

  /** A closing log stores what is in flight, but waits for no quorum. */
  private static boolean isCommitted(Shard shard) {
    return shard.replicas() == null || !shard.replicas().log().hasProposals();
  }

  private void handOver(Shard shard) {
    for (Stream stream : shard.table().all()) {
      if (stream.decides()) {
        Packed to = new Packed();
        stream.ingest().handOverBatches(to, Integer.MAX_VALUE / 2);
        shard.table().consumers().handOverPins(stream.number(), to);
        leaders.putIfAbsent(LeftState.Name.of(stream), to.toArray());
      }
    }
  }

  /** Leaves it all for the next start, once the shards are closed. */
  void leave() {
    for (Shard shard : shards) {
      if (shard.failure().isEmpty()) {
        shard
            .table()
            .all()
            .forEach(stream -> readers.put(LeftState.Name.of(stream), readers(shard, stream)));
      }
    }
    left.leaveByStream(READERS, readers);
    left.leaveByStream(LEADERS, leaders);
  }

  private static byte[] readers(Shard shard, Stream stream) {
    Packed to = new Packed();
    to.putFlag(stream.copying().isCaughtUp());
    if (stream.config().storage() == Storage.FILE) {
      shard
          .table()
          .consumers()
          .describeUnstored(
              stream.number(),
              record -> {
                to.putSigned(record.time());
                to.put(record.message().copy().buffer());
                to.put(record.message().subjectLength());
              });
    }
    return to.toArray();
  }

  private CompletionStage<Void> onAll(Function<Shard, CompletionStage<Void>> step) {
    return CompletableFuture.allOf(
        shards.stream()
            .map(
                shard ->
                    step.apply(shard)
                        .exceptionally(
                            failure -> {
                              if (shard.failure().isEmpty()) {
                                LOG.warn("A shard of JetStream has failed in a reload", failure);
                              }
                              return null;
                            })
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Runs a task on a shard once a condition holds there, or the time is over. */
  private CompletionStage<Void> when(
      Shard shard, BooleanSupplier condition, Duration max, Runnable task) {
    long deadline = Monotonic.nanos() + max.toNanos();
    return StreamPlace.call(
        shard,
        body ->
            poll(shard, () -> condition.getAsBoolean() || Monotonic.nanos() - deadline >= 0, body),
        () -> {
          task.run();
          return CompletableFuture.completedStage(null);
        });
  }

  private void poll(Shard shard, BooleanSupplier condition, Runnable task) {
    shard.execute(
        () -> {
          if (condition.getAsBoolean() || timer.isShutdown()) {
            task.run();
          } else {
            timer.schedule(() -> poll(shard, condition, task), 1, TimeUnit.MILLISECONDS);
          }
        });
  }
}
