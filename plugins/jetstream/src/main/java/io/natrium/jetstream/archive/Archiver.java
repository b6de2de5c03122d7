package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.Ledger;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Location;
import io.natrium.jetstream.cold.Standing;
import io.natrium.jetstream.cold.Upkeep;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.ArchiveRecord;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Record;
import java.time.Duration;
import java.util.List;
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
  /** The backoff of sweeps and deletions. */
  static final Duration FIRST_RETRY = Duration.ofMillis(250);

  static final Duration MAX_RETRY = Duration.ofSeconds(15);

  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
  private static final long BUSY_MILLIS = 20;
  private static final long IDLE_MILLIS = 250;

  /** Clients, and the server that has forwarded the request, wait a little longer. */
  private static final long TAKEOVER_MILLIS = 3_500;

  final Archiving server;
  final Shard shard;
  final Stream stream;
  final Catalog catalog;
  private final Uploads uploads;
  private final Sweeps sweeps;
  private final Manifests manifests;
  private final Deletions deletions;
  private final Moves moves;
  private final Runnable onFailure;

  /** Whether chunks have keys that this server would put into a manifest in the clear. */
  private final boolean lacksKey;

  private Optional<ArchivePolicy> policy = Optional.empty();
  private @Nullable StreamConfig config;
  private String reported = "";
  private long seen;
  private long seenErasures;
  private boolean isEnded;

  /** Set at once, so that no record follows one that is not stored. */
  private boolean isRejected;

  private volatile Optional<ArchiveStatus> status = Optional.empty();
  private volatile Location location = Location.UNKNOWN;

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
    manifests = new Manifests(this);
    deletions = new Deletions(this);
    moves = new Moves(this);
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
      if (!named().equals(catalog.archive())) {
        sweeps.requestListing();
      }
      manifests.request();
    }
  }

  void end() {
    isEnded = true;
    catalog.upkeep(null);
    uploads.abandonAll();
    sweeps.refuseTakeover("the stream has lost its leader or was deleted");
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

  Manifests manifests() {
    return manifests;
  }

  Moves moves() {
    return moves;
  }

  /** The archive in the metadata; empty for none. */
  String named() {
    return policy.map(ArchivePolicy::archive).orElse("");
  }

  /** Whether the stream has written nothing to any archive, or nothing since it has left one. */
  boolean isUnplaced() {
    return catalog.lineage().archives().isEmpty() && catalog.chunks().isEmpty();
  }

  /**
   * The stream's objects in an archive. While it {@link #isUnplaced}, each call draws another
   * prefix: a copy of the store has the same stored one, and no archive ID that ties it to a place.
   */
  Optional<Folder> folder(String archive) {
    Lineage lineage = catalog.lineage();
    return archive.isEmpty()
        ? Optional.empty()
        : Folder.open(
            server.buckets(),
            archive,
            lineage.exists() && !isUnplaced()
                ? lineage.prefix()
                : Lineage.newPrefix(stream.account(), server.random()));
  }

  /** Thread: any. */
  Location location() {
    return location;
  }

  /**
   * Makes the stream the owner of its objects; gives the number of those that are missing or
   * damaged. Thread: any.
   */
  CompletionStage<Long> takeOver() {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    server
        .buckets()
        .later(
            TAKEOVER_MILLIS,
            () ->
                answer.completeExceptionally(
                    Archiving.noTakeover(
                        "the archive is slow, and the takeover may still succeed; repeat the request to find out")));
    shard.execute(
        () -> {
          if (isEnded || lacksKey) {
            answer.completeExceptionally(
                Archiving.noTakeover(lacksKey ? obstacle() : Archiving.NO_ARCHIVE));
            return;
          }
          sweeps
              .takeOver()
              .whenComplete(
                  (done, failure) -> {
                    if (failure == null) {
                      observe();
                      answer.complete(catalog.chunks().stream().filter(catalog::isDamaged).count());
                    } else {
                      answer.completeExceptionally(failure);
                    }
                  });
        });
    return answer;
  }

  /** Thread: any. */
  Optional<ArchiveStatus> status() {
    return status;
  }

  private void tick() {
    long last = stream.messages().lastSequence();
    later(last == seen ? IDLE_MILLIS : BUSY_MILLIS, this::tick);
    seen = last;
    if (!lacksKey && !stream.lifecycle().isEnding() && server.isRecovered()) {
      noteErasures();
      sweeps.proceed();
      uploads.proceed();
      if (sweeps.standing() == Standing.OWNER) {
        server.buckets().find(catalog.archive()).ifPresent(deletions::proceed);
      }
    }
    observe();
  }

  /** Only a listing shows whether an abandoned upload with an erased message has arrived. */
  private void noteErasures() {
    Ledger ledger = catalog.ledger();
    if (seenErasures != ledger.erasures()) {
      seenErasures = ledger.erasures();
      if (ledger.entries(LedgerEntry.State.DROPPED).stream().anyMatch(LedgerEntry::hasErased)) {
        manifests.request();
      }
      if (ledger.entries(LedgerEntry.State.UPLOADING).stream().anyMatch(LedgerEntry::hasErased)) {
        sweeps.requestListing();
      }
    }
  }

  private void observe() {
    location = catalog.ledger().location();
    status = catalog.status(stream.messages().bytes());
    String obstacle = obstacle();
    if (!named().equals(catalog.archive()) && sweeps.isLooking()) {
      return; // the name may turn out to be another one for the same place
    }
    if (!obstacle.equals(reported) && !obstacle.isEmpty()) {
      LOG.warn("Stream '{} > {}' does not archive: {}", stream.account(), stream.name(), obstacle);
    }
    if (obstacle.isEmpty() && !reported.isEmpty() && sweeps.standing() == Standing.OWNER) {
      LOG.info(
          "Stream '{} > {}' owns its objects, and archives again", stream.account(), stream.name());
      reported = "";
    }
    reported = obstacle.isEmpty() ? reported : obstacle;
  }

  /** What an operator has to mend. Failed requests are reported where they are made. */
  private String obstacle() {
    if (lacksKey) {
      return "its archive is encrypted, and this server has no key in the block jetstream";
    }
    return sweeps.problem().isEmpty() ? uploads.refusal() : sweeps.problem();
  }

  @Override
  public Progress progress() {
    List<String> problems =
        List.of(obstacle(), uploads.failure(), sweeps.failure(), deletions.failure());
    return new Progress(
        named(),
        uploads.lagBytes(),
        uploads.lagNanos(),
        problems.stream().filter(text -> !text.isEmpty()).findFirst().orElse(""),
        sweeps.standing());
  }

  /** Gives the stream another lineage. */
  CompletableFuture<Void> commit(Lineage lineage) {
    return commit(ticket -> ArchiveRecord.lineage(stream.number(), ticket, lineage), true);
  }

  /** Changes the ledger. */
  CompletableFuture<Void> commit(List<LedgerChange> changes) {
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (LedgerChange change : changes) {
      last = commit(ticket -> change.record(stream.number(), ticket), false);
    }
    return last;
  }

  /**
   * Adds a record with a ticket. The stage completes on the shard once the record is applied, and
   * never if this archiver ends first.
   *
   * @param leadsToDeletion whether objects will be deleted because of it. Without replicas it is
   *     then written twice, or one flipped bit before the next checkpoint would take their messages
   */
  CompletableFuture<Void> commit(LongFunction<Record> record, boolean leadsToDeletion) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (isRejected || !stream.decides()) {
      onFailure.run();
      return done;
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
        any -> done.complete(null),
        failure -> onFailure.run());
    return done;
  }

  /** Completes on the shard, unless it has ended by then. */
  <T> CompletableFuture<T> onShard(CompletionStage<T> stage) {
    CompletableFuture<T> result = new CompletableFuture<>();
    after(stage, result::complete, result::completeExceptionally);
    return result;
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
