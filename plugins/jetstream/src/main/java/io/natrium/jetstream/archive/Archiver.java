package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.Upkeep;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Record;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the archive of one stream while this server leads it. It ends with the leadership,
 * and with any record that is not stored; what it had begun is then left to the next one's sweep.
 * Owner: the shard.
 */
final class Archiver implements Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
  private static final long BUSY_MILLIS = 20;
  private static final long IDLE_MILLIS = 250;

  final Archiving server;
  final Shard shard;
  final Stream stream;
  final Catalog catalog;
  private final Uploads uploads;
  private final Sweeps sweeps;
  private final Runnable onFailure;

  /** Whether chunks have keys that this server would put into a manifest in the clear. */
  private final boolean lacksKey;

  private Optional<ArchivePolicy> policy = Optional.empty();
  private @Nullable StreamConfig config;
  private String reported = "";
  private long seen;
  private boolean isEnded;

  /** Set at once, so that no record follows one that is not stored. */
  private boolean isRejected;

  private volatile Optional<ArchiveStatus> status = Optional.empty();

  /**
   * Makes it.
   *
   * @param onFailure replaces it with another one in a while
   */
  Archiver(Archiving server, Shard shard, Stream stream, Runnable onFailure) {
    this.server = server;
    this.shard = shard;
    this.stream = stream;
    this.onFailure = onFailure;
    catalog = stream.messages().catalog();
    lacksKey =
        !server.encryption().isOn()
            && catalog.chunks().stream().anyMatch(chunk -> chunk.object().key() != null);
    uploads = new Uploads(this);
    sweeps = new Sweeps(this);
  }

  void start() {
    catalog.upkeep(this);
    shard.execute(guarded(this::tick));
  }

  /** Takes the configuration that the stream has now. */
  void configure() {
    if (!stream.config().equals(config)) {
      config = stream.config();
      policy = ArchivePolicy.of(config);
      sweeps.configured();
    }
  }

  void end() {
    isEnded = true;
    catalog.upkeep(null);
    uploads.abandonAll();
  }

  Optional<ArchivePolicy> policy() {
    return policy;
  }

  Uploads uploads() {
    return uploads;
  }

  Sweeps sweeps() {
    return sweeps;
  }

  /** Thread: any. */
  Optional<ArchiveStatus> status() {
    return status;
  }

  private void tick() {
    long last = stream.messages().lastSequence();
    later(last == seen ? IDLE_MILLIS : BUSY_MILLIS, this::tick);
    seen = last;
    if (!lacksKey && !stream.lifecycle().isEnding()) {
      sweeps.proceed();
      uploads.proceed();
    }
    status = catalog.status(stream.messages().bytes());
    String obstacle = obstacle();
    if (!obstacle.equals(reported) && !obstacle.isEmpty()) {
      LOG.warn("Stream '{} > {}' does not archive: {}", stream.account(), stream.name(), obstacle);
    }
    reported = obstacle;
  }

  /** What an operator has to mend. Failed requests are reported where they are made. */
  private String obstacle() {
    if (lacksKey) {
      return "its archive is encrypted, and this server has no key in the block jetstream";
    }
    return sweeps.contest().isEmpty() ? uploads.refusal() : sweeps.contest();
  }

  @Override
  public Progress progress() {
    String failure = uploads.failure().isEmpty() ? sweeps.failure() : uploads.failure();
    return new Progress(
        policy.map(ArchivePolicy::archive).orElse(""),
        uploads.lagBytes(),
        uploads.lagNanos(),
        obstacle().isEmpty() ? failure : obstacle(),
        !sweeps.contest().isEmpty());
  }

  @Override
  public void dropped(ChunkObject object) {
    sweeps.dropped(object);
  }

  /**
   * Adds a record with a ticket, and goes on once it is applied.
   *
   * @param leadsToDeletion whether objects will be deleted because of it. Without replicas it is
   *     then written twice, or one flipped bit before the next checkpoint would take their messages
   */
  void commit(LongFunction<Record> record, boolean leadsToDeletion, Runnable then) {
    if (isRejected || !stream.decides()) {
      onFailure.run();
      return;
    }
    CompletableFuture<Long> applied = new CompletableFuture<>();
    Replica replica = stream.replica();
    long ticket = replica == null ? shard.table().ticket(applied) : replica.ticket(applied);
    stream.writeSettled(shard.now());
    if (leadsToDeletion && replica == null) {
      shard.log().add(record.apply(0));
    }
    shard.log().add(record.apply(ticket));
    after(
        applied.whenComplete((result, failure) -> isRejected |= failure != null),
        any -> then.run(),
        failure -> onFailure.run());
  }

  /** Goes on in a later round, unless it has ended by then. */
  <T> void after(CompletionStage<T> stage, Consumer<T> then, Consumer<Throwable> otherwise) {
    stage.whenComplete(
        (result, failure) ->
            shard.execute(
                guarded(
                    failure == null
                        ? () -> then.accept(result)
                        : () -> otherwise.accept(failure))));
  }

  void later(long millis, Runnable task) {
    server.buckets().later(millis, () -> shard.execute(guarded(task)));
  }

  boolean isEnded() {
    return isEnded;
  }

  /** A task that does nothing after the end, and whose mistake strands no upload. */
  Runnable guarded(Runnable task) {
    return () -> {
      try {
        if (!isEnded) {
          task.run();
        }
      } catch (RuntimeException e) {
        LOG.error(
            "Archiving '{} > {}' failed and begins again", stream.account(), stream.name(), e);
        onFailure.run();
      }
    };
  }
}
