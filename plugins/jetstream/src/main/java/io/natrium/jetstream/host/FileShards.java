package io.natrium.jetstream.host;

import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.StoreHasGroupsException;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamLosses;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.files.StoreDirectory;
import io.natrium.shared.log.files.StoreOwner;
import io.natrium.shared.log.files.StoreShards;
import io.natrium.shared.log.journal.StoreGuard;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.shared.log.loss.MissingFiles;
import io.natrium.shared.log.tool.PinnedFiles;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.plugin.PluginExecutors;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards of the store, each with a thread and a log of its own. Those that exist are opened
 * whatever {@code file_shards} says: it only chooses where new streams go. Owner: whoever has the
 * lock of the {@link StreamHost}.
 */
@NullMarked
final class FileShards {

  private static final Logger LOG = LoggerFactory.getLogger(FileShards.class);

  /** The number of the meta group's shard, which gets no streams. */
  private static final int META = -1;

  private static final long MAX_CHECKPOINT_MINUTES = 2;

  /**
   * Who makes the Raft groups of the shards.
   *
   * @param cluster null unless the server is in a cluster
   * @param former for a shard that turns out to have groups although the server is in no cluster
   */
  record Groups(@Nullable HostedReplicas cluster, Supplier<HostedReplicas> former) {}

  private record Open(Shard shard, JournalLog log) {}

  private final Path store;
  private final StoreGuard guard;
  private final StoreOwner process;
  private final JetStreamOptions options;
  private final ShardLayout layout;
  private final PluginExecutors executors;
  private final ShardSettings settings;
  private final ShardPlacement placement;
  private final JournalProvider chunks;
  private final DiskBudget budget;
  private final ScheduledExecutorService readers;
  private final Map<Integer, Open> open = new LinkedHashMap<>();
  private final List<ScheduledExecutorService> pools = new ArrayList<>();

  /** Shards whose groups end, because the server has left its cluster. */
  private final List<Shard> leaving = new ArrayList<>();

  /** Shards whose report of losses has failed, which is logged once. */
  private final Set<Shard> failedReports = ConcurrentHashMap.newKeySet();

  /** Names a stream that two shards have, empty if there is none. */
  private volatile String conflict = "";

  /** Chooses the layout of the store. Blocks. */
  FileShards(
      Path store,
      StoreGuard guard,
      JetStreamOptions options,
      PluginExecutors executors,
      ScheduledExecutorService readers,
      ShardSettings settings,
      JournalProvider chunks,
      LongSupplier maxBytes)
      throws IOException {
    this.guard = guard;
    this.chunks = guard.around(chunks);
    this.readers = readers;
    this.store = store;
    process = new StoreOwner(store);
    this.options = options;
    this.executors = executors;
    this.settings = settings;
    layout = chooseLayout(store, options, settings.memory().total());
    budget = new DiskBudget(maxBytes, layout.allowance());
    placement = new ShardPlacement(layout.count());
  }

  private static ShardLayout chooseLayout(Path store, JetStreamOptions options, long heap)
      throws IOException {
    Set<Integer> existing = StoreShards.existing(store);
    boolean hasSeveral = existing.size() > 1 || options.fileShards() > 1;
    ShardRoom room = ShardRoom.measure(store, heap, options.limits().maxStorage(), hasSeveral);
    ShardLayout layout = ShardLayout.of(room, options.fileShards(), existing);
    if (layout.sharing() > 1) {
      LOG.info("JetStream has {} file shards", layout.sharing());
    }
    if (options.fileShards() == 0) {
      layout.advice(room).ifPresent(LOG::info);
    }
    return layout;
  }

  /**
   * Recovers all shards before any of them runs, so that what one sends to a stream of another
   * finds it. After a failure all are closed. Blocks.
   */
  void open(JournalProvider journals, Groups groups) throws IOException {
    HostedReplicas cluster = groups.cluster();
    boolean isRestored = cluster != null && StoreBackup.isUnused(store);
    if (cluster != null) {
      cluster.restoredFromBackup(isRestored);
    }
    try {
      recoverAll(journals, groups);
      guard.watch(store); // the journals know only where its symbolic links have led
    } catch (IOException | RuntimeException e) {
      CompletionStage<Void> closed = close();
      all().forEach(Shard::start); // only to run the task that closes it
      awaitClosed(closed, e);
      if (e instanceof FileSystemException || e.getCause() instanceof FileSystemException) {
        throw new IOException(FailureText.of(e), e); // its own message may be only a path
      }
      throw e;
    }
    all().forEach(Shard::start);
    all().forEach(shard -> guard.onLoss(loss -> stop(shard, loss)));
    if (isRestored) {
      checkpointRestored();
    }
    if (!leaving.isEmpty()) {
      LOG.warn(
          "The store belonged to a member of a cluster. Its streams go on without the cluster");
    }
    try {
      leaving.forEach(FileShards::dissolveGroups);
    } catch (CompletionException e) {
      IOException failure =
          new IOException("could not take the streams out of their groups", e.getCause());
      awaitClosed(close(), failure);
      throw failure;
    }
  }

  /** Stores that the members are restored, because the backup's marker is about to go. */
  private void checkpointRestored() throws IOException {
    try {
      for (Shard shard : all()) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        shard.execute(() -> shard.log().whenCheckpointed(() -> written.complete(null)));
        shard
            .whenEnded()
            .thenRun(() -> written.completeExceptionally(new IOException(shard.failure())));
        written.orTimeout(MAX_CHECKPOINT_MINUTES, TimeUnit.MINUTES).join();
      }
    } catch (CompletionException e) {
      IOException failure =
          new IOException("could not write to the restored store; is its disk full?", e.getCause());
      awaitClosed(close(), failure);
      throw failure;
    }
  }

  private static void stop(Shard shard, String loss) {
    shard.execute(
        () -> {
          throw new StoreError("use the store", new IOException(loss));
        });
  }

  private void recoverAll(JournalProvider journals, Groups groups) throws IOException {
    SortedSet<Integer> existing = StoreShards.numbers(store);
    int[] missing =
        IntStream.range(0, layout.count()).filter(at -> !existing.contains(at)).toArray();
    List<Integer> lost = StoreShards.lost(store);
    for (int number : existing) {
      expectFiles(number, lost);
      recover(number, journals, groups);
    }
    reportLost(lost);
    if (!conflict.isEmpty()) {
      throw new IOException(
          conflict
              + ". To keep the second: move its directory away, start the server, delete the stream, stop the server, and move the directory back");
    }
    boolean hasMeta = !Files.notExists(StoreShards.meta(store));
    if (hasMeta) {
      recover(META, journals, groups);
    }
    // Only now: a start that fails, as with a wrong key, must create nothing.
    for (int number : missing) {
      expectFiles(number, lost);
      recover(number, journals, groups);
    }
    if (!hasMeta && groups.cluster() != null && !shard(0).replicas().log().hasMeta()) {
      recover(META, journals, groups);
    }
  }

  /** Lets the shard that replaces a lost one keep the files that an operator puts back into it. */
  private void expectFiles(int number, List<Integer> lost) throws IOException {
    if (lost.contains(number)) {
      MissingFiles missing = new MissingFiles(StoreDirectory.create(directory(number)));
      missing.addAll();
      missing.save();
    }
  }

  private void recover(int number, JournalProvider journals, Groups groups) throws IOException {
    ScheduledExecutorService workers = executors.pool("store" + suffix(number), 2);
    pools.add(workers);
    try {
      recover(number, new Log(number, journals, workers), groups.cluster());
    } catch (IOException | UncheckedIOException e) {
      if (!StoreHasGroupsException.isCauseOf(e)) {
        throw e;
      }
      recover(number, new Log(number, journals, workers), groups.former().get());
      if (shard(number).replicas().log().hasGroups()) {
        leaving.add(shard(number));
      }
    }
  }

  private void recover(int number, Log log, @Nullable HostedReplicas replicas) throws IOException {
    Shard shard =
        new Shard(
            settings.ofFiles(log, replicas, sharing(number)),
            false,
            executors.threads("files" + suffix(number)));
    shard.recover();
    shard.losses().orElseThrow().saveOn(log.workers);
    open.put(number, new Open(shard, Objects.requireNonNull(log.opened)));
  }

  /** The number by which a shard divides the heap. */
  private int sharing(int number) {
    return number == META ? JetStreamOptions.MAX_FILE_SHARDS : layout.sharing();
  }

  private static String suffix(int number) {
    return number == 0 ? "" : number == META ? "-meta" : "-" + number;
  }

  private Path directory(int number) {
    return number == META ? StoreShards.meta(store) : StoreShards.of(store, number);
  }

  private static void dissolveGroups(Shard shard) {
    CompletableFuture<Void> ended =
        CompletableFuture.supplyAsync(() -> shard.replicas().log().dissolveAll(), shard)
            .thenCompose(dissolved -> dissolved);
    shard.whenEnded().thenRun(() -> ended.completeExceptionally(new IOException(shard.failure())));
    ended.join();
  }

  private static void awaitClosed(CompletionStage<Void> closed, Exception cause) {
    try {
      closed.toCompletableFuture().join();
    } catch (CompletionException e) {
      cause.addSuppressed(e.getCause());
    }
  }

  List<Shard> all() {
    return open.values().stream().map(Open::shard).toList();
  }

  private Shard shard(int number) {
    return Objects.requireNonNull(open.get(number)).shard();
  }

  /** The shard that has a stream, or is to create it. */
  Shard place(String account, String stream) {
    boolean takesAll = settings.options().get().fileShards() != 1; // a reload may have set that
    return shard(
        placement.place(
            new ShardPlacement.Name(account, stream),
            at -> (takesAll || at == 0) && failure(shard(at)).isEmpty()));
  }

  /** Why a shard stores nothing any more, empty while it does. Thread: any. */
  static String failure(Shard shard) {
    return shard.failure().isEmpty() ? shard.table().logFailure() : shard.failure();
  }

  /** The shard of the meta group. A member that an earlier release put into shard 0 stays there. */
  Shard meta() {
    return shard(open.containsKey(META) && !shard(0).replicas().log().hasMeta() ? META : 0);
  }

  /** Runs a task that may block once a second, until the shards are closed. */
  void eachSecond(Runnable task) {
    pools.get(0).scheduleWithFixedDelay(task, 1, 1, TimeUnit.SECONDS);
  }

  /**
   * Stores the losses that were found meanwhile, and follows what an operator has accepted. Blocks.
   */
  void updateLosses() {
    for (int number : open.keySet()) {
      Shard shard = shard(number);
      StreamLosses losses = shard.losses().orElseThrow();
      try {
        if (shard.failure().isEmpty()) { // else the directory may be another store's
          losses.report().save();
          markUsage(number, losses.hasOnlyCopies());
          if (losses.report().readAcceptance()) {
            LOG.info("The losses in {} are accepted", losses.report().shard());
            shard.execute(losses::accepted);
          }
        }
      } catch (IOException e) {
        if (failedReports.add(shard)) {
          LOG.warn("The report of losses cannot be updated: {}", FailureText.of(e));
        }
      }
    }
  }

  private void reportLost(List<Integer> shards) throws IOException {
    LossReport report = shard(0).losses().orElseThrow().report();
    for (int number : shards) {
      LOG.error(
          "JetStream has lost {} with its streams; bring it back, or run natrium store accept-loss",
          directory(number));
      report.addUnknown();
      report.save();
      Files.delete(StoreShards.usageMark(store, number));
    }
  }

  private void markUsage(int number, boolean isUsed) throws IOException {
    Path mark = StoreShards.usageMark(store, number);
    if (number > 0 && !isUsed) {
      Files.deleteIfExists(mark);
    } else if (number > 0 && Files.notExists(mark)) {
      PrivateFiles.write(mark, new byte[0]);
    }
  }

  /** Changes to another kind of journal. Blocks until no shard uses the former kind any more. */
  void use(JournalProvider journals) {
    for (Open each : open.values()) {
      CompletableFuture<Void> changed = new CompletableFuture<>();
      each.shard()
          .execute(() -> each.log().use(guard.around(journals)).thenAccept(changed::complete));
      each.shard().whenEnded().thenAccept(changed::complete);
      changed.join();
    }
  }

  /**
   * Stores what has come, and ends.
   *
   * @return completes when all logs are closed
   */
  CompletionStage<Void> close() {
    return CompletableFuture.allOf(
            all().stream()
                .map(shard -> shard.close().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .whenComplete(
            (closed, failure) -> {
              updateLosses();
              process.close();
              pools.forEach(ScheduledExecutorService::shutdown);
            });
  }

  /** The log of one shard, which tells the placement of its streams. */
  private final class Log implements ShardSettings.FileLog {

    private final int number;
    private final ScheduledExecutorService workers;

    /** Null once the log is open: the shard keeps this object, and the plugin may be unloaded. */
    private @Nullable JournalProvider journals;

    private @Nullable JournalLog opened;

    Log(int number, JournalProvider journals, ScheduledExecutorService workers) {
      this.number = number;
      this.journals = journals;
      this.workers = workers;
    }

    @Override
    public long segmentSize() {
      return number == META ? ShardLayout.MIN_SEGMENT : layout.segmentSize();
    }

    @Override
    public JournalLog open(Executor owner) throws IOException {
      long heap = settings.memory().total();
      // The meta group is small, and must not wait for the compaction of streams.
      DiskBudget limit = number == META ? new DiskBudget(() -> -1) : budget;
      guard.checkDirectories();
      opened =
          new JournalLog(
              directory(number),
              guard.around(Objects.requireNonNull(journals)),
              new JournalLog.Settings(
                  segmentSize(),
                  options.syncInterval().toMillis(),
                  options.scrubInterval().toMillis(),
                  options.encryption()),
              new JournalLog.Resources(
                  chunks,
                  limit,
                  readers,
                  CappedHeap.BLOCK_CACHE.ofShard(heap, sharing(number)),
                  settings.memory(),
                  heap / layout.sharing()),
              owner,
              workers);
      if (number == 0) {
        process.claim();
        workers.scheduleWithFixedDelay(() -> process.confirm(guard), 1, 1, TimeUnit.SECONDS);
      }
      PinnedFiles.removeAbandoned(directory(number));
      journals = null;
      return opened;
    }

    @Override
    public void added(Stream stream) {
      placement
          .added(name(stream), number)
          .ifPresent(
              other ->
                  conflict =
                      "Stream '%s > %s' is in both %s and %s"
                          .formatted(
                              stream.account(),
                              stream.name(),
                              directory(other),
                              directory(number)));
    }

    @Override
    public void removed(Stream stream) {
      placement.removed(name(stream), number);
    }

    private static ShardPlacement.Name name(Stream stream) {
      return new ShardPlacement.Name(stream.account(), stream.name());
    }
  }
}
