package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Location;
import io.natrium.jetstream.cold.Standing;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.jetstream.time.ShardClock;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.store.Archives;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the shards of a server share to keep old messages in archives. Thread: any. */
public final class Archiving implements HealthCheck {
  private static final Logger LOG = LoggerFactory.getLogger(Archiving.class);

  /** Unlike a new {@code SecureRandom}, it costs the start of the server nothing. */
  public static final RandomGenerator SECURE_RANDOM =
      () -> {
        UUID drawn = UUID.randomUUID();
        return drawn.getMostSignificantBits() ^ drawn.getLeastSignificantBits();
      };

  static final String NO_ARCHIVE = "the stream uses no archive, or has no leader";

  /** A follower leaves the disposal of a deleted stream to its leader for up to twice as long. */
  private static final long FOLLOWER_LAG_MILLIS = 2_000;

  private record Use(String archive, String account) {}

  private final Buckets buckets;
  private final Supplier<JetStreamOptions> options;
  private final Function<String, StorageUsage> usages;
  private final Disposals disposals;
  private final BackupMarker backup;
  private final ShardClock clock;
  private final RandomGenerator random;
  private final ScheduledExecutorService workers;
  private final Map<String, Slots> slots = new ConcurrentHashMap<>();
  private final Map<Use, AccountShare> shares = new ConcurrentHashMap<>();
  private final Set<Archiver> working = ConcurrentHashMap.newKeySet();

  /** The prefixes of the streams that the recovery has found, until {@link #recovered}. */
  private final Set<String> found = ConcurrentHashMap.newKeySet();

  private volatile boolean isRecovered;

  /**
   * Begins. Nothing runs until a stream names an archive.
   *
   * @param workers two threads that may wait for the local disk
   * @param usages of each account
   * @param store the directory of streams in files
   * @param random for the names of objects and for jitter; used by all shards
   * @param clock becomes its own, and is its own lock
   */
  public Archiving(
      Archives archives,
      ScheduledExecutorService workers,
      Supplier<JetStreamOptions> options,
      Function<String, StorageUsage> usages,
      Path store,
      RandomGenerator random,
      ShardClock clock) {
    this.clock = clock;
    this.random = random;
    this.usages = usages;
    this.options = options;
    this.workers = workers;
    buckets = new Buckets(archives, workers);
    disposals = new Disposals(store.resolve("disposals"), this);
    backup = new BackupMarker(store, buckets);
  }

  /** Puts the archives in front of what learns of the streams of a file shard. */
  public StreamTable.Listener listener(Shard shard, StreamTable.Listener next) {
    return new ShardArchivers(this, shard, next);
  }

  /** Whether it is the first time that the recovery has found a lineage. */
  boolean found(Lineage lineage) {
    return !isRecovered && lineage.exists() && found.add(lineage.prefix());
  }

  boolean isRecovered() {
    return isRecovered;
  }

  /** Goes on deleting the objects of deleted streams, once all shards have recovered. Blocks. */
  public void recovered() {
    try {
      backup.open(found);
    } catch (IOException e) {
      LOG.error("Cannot update the marker of a store backup: {}", e.toString());
    }
    try {
      disposals.resume(found::contains);
    } catch (IOException e) {
      LOG.error("The objects of deleted streams stay until the next start: {}", e.toString());
    }
    isRecovered = true;
    found.clear();
  }

  /** Drops the timers and the work that waits, once the shards are closed. */
  public void close() {
    workers.shutdownNow();
  }

  Buckets buckets() {
    return buckets;
  }

  RandomGenerator random() {
    return random;
  }

  Set<Archiver> working() {
    return working;
  }

  Encryption encryption() {
    return options.get().encryption();
  }

  Disposals disposals() {
    return disposals;
  }

  BackupMarker backup() {
    return backup;
  }

  long date() {
    synchronized (clock) {
      clock.read();
      return clock.date();
    }
  }

  /** The time on the monotonic clock, which differs from that of a shard. */
  long now() {
    synchronized (clock) {
      clock.read();
      return clock.now();
    }
  }

  /**
   * When a wait began on that clock. The caller keeps the result, so that later steps do not move
   * it.
   */
  long timeOfPast(long date) {
    synchronized (clock) {
      clock.read();
      return clock.timeOfPast(date);
    }
  }

  boolean isCrowded(Stream stream, long now) {
    return usages.apply(stream.account()).isCrowded(stream.config(), now);
  }

  /** The default gives way in a store that it would fill. Limits that a user has set hold. */
  ArchivePolicy inForce(ArchivePolicy policy, Stream stream, long now) {
    return policy.isDefault() && isCrowded(stream, now) ? policy.keepingNothing() : policy;
  }

  Slots slots(String archive) {
    return slots.computeIfAbsent(archive, any -> new Slots());
  }

  // ---- who may upload

  /** Says the same of an archive that is not for an account, so that nobody learns the names. */
  static String unknown(String archive) {
    return "archive "
        + archive
        + " is not configured for this account, or its plugin is not running";
  }

  private OptionalLong maxBytes(String archive, String account) {
    return buckets.find(archive).map(terms -> terms.maxBytes(account)).orElse(OptionalLong.empty());
  }

  /**
   * Rejects a configuration that begins to name an archive that its account may not use.
   *
   * @param former empty for a new stream
   */
  public void check(String account, Optional<StreamConfig> former, StreamConfig config) {
    Optional<String> named = former.flatMap(ArchivePolicy::of).map(ArchivePolicy::archive);
    ArchivePolicy.of(config)
        .map(ArchivePolicy::archive)
        .filter(archive -> !named.equals(Optional.of(archive)))
        .ifPresent(
            archive ->
                ErrorCode.STREAM_INVALID_CONFIG.when(
                    maxBytes(archive, account).isEmpty(), unknown(archive)));
  }

  private AccountShare share(Stream stream, String archive) {
    return shares.computeIfAbsent(
        new Use(archive, stream.account()),
        use -> new AccountShare(buckets, archive, use.account()));
  }

  /** Why a stream may not upload new messages, empty if it may. On the thread of its shard. */
  String refusal(Stream stream, String archive) {
    OptionalLong max = maxBytes(archive, stream.account());
    if (max.isEmpty()) {
      return unknown(archive);
    }
    // A restore reads one archive.
    Catalog catalog = stream.messages().catalog();
    if (!catalog.chunks().isEmpty() && !catalog.archive().equals(archive)) {
      return "it still has messages in archive " + catalog.archive();
    }
    if (max.getAsLong() >= 0 && share(stream, archive).bytes() >= max.getAsLong()) {
      isCounted(stream, archive);
      return "the account has reached its limit in archive " + archive;
    }
    return "";
  }

  /** Whether the bytes of a stream's account are known, if they matter. Keeps them up to date. */
  boolean isCounted(Stream stream, String archive) {
    if (maxBytes(archive, stream.account()).orElse(-1) < 0) {
      return true;
    }
    AccountShare share = share(stream, archive);
    buckets.find(archive).ifPresent(terms -> share.refresh(terms.uploadDelay()));
    return share.bytes() >= 0;
  }

  void uploading(Stream stream, String archive, long bytes) {
    share(stream, archive).add(bytes);
  }

  // ---- ownership

  /** Whether streams on this server have their messages in an archive that has had other IDs. */
  boolean expectsAnotherPlace(String archive, List<String> ids) {
    List<String> expected =
        working.stream()
            .filter(archiver -> archiver.status().filter(status -> status.chunks() > 0).isPresent())
            .map(Archiver::location)
            .filter(location -> location.archive().equals(archive) && !location.id().isEmpty())
            .map(Location::id)
            .toList();
    return !expected.isEmpty() && Collections.disjoint(expected, ids);
  }

  /**
   * The name of a place: the former one while that is configured, else one by which a stream
   * reaches it.
   */
  String nameOf(Location place) {
    if (buckets.find(place.archive()).isPresent() || place.id().isEmpty()) {
      return place.archive();
    }
    return working.stream()
        .map(Archiver::location)
        .filter(other -> other.id().equals(place.id()) && buckets.find(other.archive()).isPresent())
        .map(Location::archive)
        .min(Comparator.naturalOrder())
        .orElse(place.archive());
  }

  /**
   * Makes a stream that this server leads the owner of its objects; gives the number of those that
   * are missing or damaged.
   */
  public CompletionStage<Long> takeOver(String account, String stream) {
    return working.stream()
        .filter(
            archiver ->
                archiver.stream.account().equals(account) && archiver.stream.name().equals(stream))
        .findAny()
        .map(Archiver::takeOver)
        .orElseGet(() -> CompletableFuture.failedStage(noTakeover(NO_ARCHIVE)));
  }

  static ApiException noTakeover(String reason) {
    return ErrorCode.STREAM_FAILED.exception("cannot take the archive over: " + reason);
  }

  // ---- deletion

  /** Deletes a stream for good, and later its objects. On the thread of its shard. */
  public CompletionStage<Long> delete(Shard shard, Stream stream) {
    Optional<Manifest> duty =
        stream.messages().catalog().lineage().exists()
            ? duty(stream, Manifest.of(stream, List.of()))
            : Optional.empty();
    // The first mark may still be in the log, and its manifest then follows the deletion.
    if (duty.isEmpty() && ArchivePolicy.of(stream.config()).isEmpty()) {
      return shard.delete(stream);
    }
    long lag = stream.decides() ? 0 : FOLLOWER_LAG_MILLIS + random.nextLong(FOLLOWER_LAG_MILLIS);
    if (duty.isEmpty()) {
      Manifest before = Manifest.of(stream, List.of());
      return shard
          .delete(stream)
          .whenCompleteAsync(
              (count, failure) -> {
                if (failure == null) {
                  dispose(shard, stream, before, lag);
                }
              },
              shard);
    }
    return disposals
        .note(duty.get())
        .thenComposeAsync(
            noted -> {
              ErrorCode.STREAM_NOT_FOUND.when(shard.table().find(stream.number()) != stream);
              Manifest before = Manifest.of(stream, List.of());
              return shard
                  .delete(stream)
                  .whenCompleteAsync(
                      (count, failure) -> {
                        if (failure == null) {
                          dispose(shard, stream, before, lag);
                        } else if (shard.table().find(stream.number()) == stream) {
                          disposals.forget(duty.get());
                        }
                      },
                      shard);
            },
            shard);
  }

  /** An orphan is a stale copy of a stream that may live on. */
  private Optional<Manifest> duty(Stream stream, Manifest before) {
    Manifest after = Manifest.of(stream, List.of());
    return OrphanConfig.isOrphan(stream.name())
        ? Optional.empty()
        : disposals.duty(before, after, after.owned());
  }

  /** Disposes of the objects of a stream whose deletion is applied. On the thread of its shard. */
  void dispose(Shard shard, Stream stream, Manifest before, long lagMillis) {
    duty(stream, before)
        .ifPresent(
            duty ->
                shard
                    .log()
                    .whenDurable(
                        () ->
                            disposals.note(duty).thenRun(() -> disposals.begin(duty, lagMillis))));
  }

  // ---- monitoring

  private List<ArchiveStatus> statuses() {
    return working.stream().flatMap(archiver -> archiver.status().stream()).toList();
  }

  /** Writes the sums over the streams that this server leads; nothing if it uses no archive. */
  public void describe(JsonOut out) {
    List<ArchiveStatus> all = statuses();
    if (all.isEmpty() && !buckets.isUsed() && disposals.count() == 0) {
      return;
    }
    ToLongFunction<ToLongFunction<ArchiveStatus>> sum = of -> all.stream().mapToLong(of).sum();
    out.beginObject().name("streams").value(all.size());
    out.name("local_bytes").value(sum.applyAsLong(ArchiveStatus::localBytes));
    out.name("remote_bytes").value(sum.applyAsLong(ArchiveStatus::remoteBytes));
    out.name("stored_bytes").value(sum.applyAsLong(ArchiveStatus::storedBytes));
    out.name("waiting_bytes").value(sum.applyAsLong(ArchiveStatus::waitingBytes));
    out.name("chunks").value(sum.applyAsLong(ArchiveStatus::chunks));
    out.name("lag_bytes").value(sum.applyAsLong(status -> status.progress().lagBytes()));
    long lag = all.stream().mapToLong(status -> status.progress().lagNanos()).max().orElse(0);
    out.name("lag_seconds").value(TimeUnit.NANOSECONDS.toSeconds(lag));
    out.name("stalled").value(sum.applyAsLong(it -> it.progress().problem().isEmpty() ? 0 : 1));
    out.name("damaged")
        .value(
            sum.applyAsLong(
                it -> it.damage().isEmpty() && !it.progress().standing().isCutOff() ? 0 : 1));
    out.name("copies")
        .value(sum.applyAsLong(it -> it.progress().standing() == Standing.COPY ? 1 : 0));
    out.name("disposals").value(disposals.count());
    buckets.writeCounts(out);
    out.endObject();
  }

  /** Only on request, because an outage would fail the probes of all servers at once. */
  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    if (!request.flag("archives")) {
      return Optional.empty();
    }
    for (ArchiveStatus status : statuses()) {
      if (status.progress().standing() == Standing.COPY) {
        return problem(
            status.progress().problem(),
            "take over only if this copy is to go on; see the guide to archives");
      } else if (status.progress().standing().isCutOff()) {
        return problem(status.progress().problem(), "configure the archive as it was, and reload");
      } else if (!status.damage().isEmpty()) {
        return problem(status.damage(), "put the object back, or delete its messages");
      }
    }
    long lag = statuses().stream().mapToLong(status -> status.progress().lagBytes()).sum();
    return buckets
        .failure()
        .map(text -> text + "; " + lag + " bytes wait for their upload")
        .flatMap(text -> problem(text, "check the archive; uploads and reads go on by themselves"));
  }

  private static Optional<Problem> problem(String text, String remedy) {
    return Optional.of(new Problem("JetStream: " + text).remedy(remedy));
  }
}
