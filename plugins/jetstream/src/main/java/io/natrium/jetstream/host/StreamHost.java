package io.natrium.jetstream.host;

import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.ingest.OpenBatches;
import io.natrium.jetstream.ingest.SchemaService;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.peer.Environment;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.jetstream.shard.Overload;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.shard.ShardSources;
import io.natrium.jetstream.shard.StreamDrops;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamLosses;
import io.natrium.jetstream.time.ClockSteps;
import io.natrium.jetstream.time.ShardClock;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.journal.StoreGuard;
import io.natrium.shared.log.memory.MemoryLog;
import io.natrium.shared.raft.LocalPeer;
import io.natrium.shared.raft.UncleanElection;
import io.natrium.spi.config.Problem;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.PluginExecutors;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.store.Archives;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The streams of the server, in file shards and memory shards. The file shards begin together with
 * the first file stream, and a memory shard with its own first stream. Thread: any.
 */
public final class StreamHost extends ReplicaHost implements HealthCheck {

  private static final Logger LOG = LoggerFactory.getLogger(StreamHost.class);
  private static final long INSPECTION_MILLIS = 250;

  /** Reads that may wait for the disk at the same time. A small heap has room for fewer. */
  private static final int MAX_READERS = 8;

  private static final long HEAP_PER_READER = 16 << 20;

  private final Supplier<JetStreamOptions> options;
  private final Path directory;
  private final StoreGuard guard = new StoreGuard();
  private final AccountClients clients;
  private final PluginExecutors executors;
  private final long heapSize;
  private final Function<String, Optional<AccountLimits>> limits;

  /** Null unless the server is in a cluster. */
  private volatile Allowance allowance;

  private final ShardSettings settings;
  private final Archiving archiving;
  private final LeftState left;
  private final Reload reload;
  private final StorageUsage usage;
  private final ScheduledExecutorService watchdogs;

  /**
   * Read and inspect the store, apart from the watchdogs, which have to report a disk that hangs.
   */
  private final ScheduledExecutorService readers;

  private Future<?> inspections = CompletableFuture.completedFuture(null);

  private final Map<String, LocalStreams> accounts = new ConcurrentHashMap<>();
  private final Shard[] memory = new Shard[Shard.MEMORY_SHARDS];
  private final MemoryLog[] memoryLogs = new MemoryLog[Shard.MEMORY_SHARDS];
  private JournalProvider journals = new FileJournals();
  private JournalProvider chunkJournals = new ChunkJournals();

  /** Null until the store is opened. */
  private FileShards files;

  /** Null unless the server is in a cluster. */
  private Shard metaShard;

  /** Null unless the server is in a cluster. */
  private HostedReplicas replicas;

  private final ClockSteps clockSteps = new ClockSteps();
  private final Future<?> stepChecks;
  private final Future<?> dropReports;
  private final Overload overload;

  private UncleanElection.Policy uncleanElections = UncleanElection.Policy.SILENT;

  /** The shards that are open, for threads that must not wait for one to be opened. */
  private final List<Shard> shards = new CopyOnWriteArrayList<>();

  /** The id that this server has, or had, in a cluster. */
  private String peerId = "";

  private volatile boolean isPaused;
  private boolean isClosed;
  private boolean hasDisk = true;

  /**
   * Makes the host. Nothing is opened yet.
   *
   * @param options in force
   * @param directory where streams in files are
   * @param archives where old messages may go
   * @param limits what an account may use, empty if it may not use JetStream
   * @param sources makes what copies other streams into those of a shard
   */
  public StreamHost(
      Supplier<JetStreamOptions> options,
      Path directory,
      Sessions sessions,
      Handover handover,
      PluginExecutors executors,
      MemoryBudget budget,
      Archives archives,
      SchemaService schemas,
      Function<String, Optional<AccountLimits>> limits,
      Function<Shard, ShardConsumers> consumers,
      Function<Shard, ShardSources> sources) {
    super(Environment.system());
    this.options = options;
    this.directory = directory;
    clients =
        new AccountClients(
            sessions, budget, account -> !isPaused && limits.apply(account).isPresent());
    this.executors = executors;
    heapSize = budget.total();
    this.limits = limits;
    watchdogs = executors.pool("watchdog", 1);
    stepChecks = watchdogs.scheduleWithFixedDelay(clockSteps, 1, 1, TimeUnit.SECONDS);
    overload = new Overload(sessions.backpressure(), new StreamDrops(), sessions::hasRoomToSend);
    dropReports =
        watchdogs.scheduleWithFixedDelay(overload.drops()::report, 1, 1, TimeUnit.SECONDS);
    int maxReaders = (int) Math.max(1, Math.min(MAX_READERS, heapSize / HEAP_PER_READER - 1));
    readers = executors.pool("store-reader", maxReaders);
    left = new LeftState(handover);
    reload = new Reload(left, sessions.pause(), shards, watchdogs);
    clockSteps.exchange(handover);
    usage = new StorageUsage(budget, (kind, copies) -> limit(kind));
    OpenBatches batches = new OpenBatches(() -> options.get().limits().batches(), budget);
    archiving =
        new Archiving(
            archives,
            executors.pool("archive", 2),
            options,
            name -> local(name).bytes(),
            directory,
            Archiving.SECURE_RANDOM,
            new ShardClock());
    settings =
        new ShardSettings(
            options,
            budget,
            clients,
            this::local,
            batches,
            schemas,
            archiving,
            consumers,
            sources,
            clockSteps,
            overload,
            reload);
  }

  /** The messages that were neither stored nor refused. */
  public StreamDrops drops() {
    return overload.drops();
  }

  /** What notices the loss of the store. The file shards then stop. */
  public StoreGuard guard() {
    return guard;
  }

  public Reload reload() {
    return reload;
  }

  /** What keeps old messages in archives. */
  public Archiving archiving() {
    return archiving;
  }

  /**
   * Sets the kind of journals for streams in files. Those that are open change to it. Blocks until
   * nothing uses the former kind any more.
   */
  public synchronized void use(JournalProvider provider) {
    journals = provider;
    if (files != null && !isClosed) {
      files.use(provider);
    }
  }

  /**
   * Recovers the streams in files, if there are any, and those that the last start has left in
   * memory. A server that could not keep any must not start. Blocks.
   *
   * @param peer the id that this server has, or had, in a cluster
   */
  public synchronized void open(String peer) throws IOException {
    try {
      PrivateFiles.createDirectories(directory.getParent());
    } catch (IOException e) {
      throw new IOException("could not create storage directory: " + FailureText.of(e), e);
    }
    if (!PrivateFiles.restrict(directory)) {
      LOG.warn("Other users may read the store; as its owner, run chmod o-rwx {}", directory);
    }
    PrivateFiles.restrict(directory.getParent(), name -> name.contains("natrium"));
    peerId = peer;
    if (replicas != null || !Files.notExists(directory)) {
      openFiles();
    }
    for (int at = 0; at < memory.length; at++) {
      List<ByteBuffer> blocks = left.memory(at, replicas != null);
      if (!blocks.isEmpty()) {
        openMemory(at, new MemoryLog(heapSize, blocks));
      }
    }
    reload.opened();
    inspections =
        readers.scheduleWithFixedDelay(
            guard::inspect, INSPECTION_MILLIS, INSPECTION_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Recovers groups, whose client never connects, only to dissolve them. */
  private HostedReplicas formerReplicas() {
    LocalPeer alone = new LocalPeer(peerId, new AccountClient(), "_");
    return HostedReplicas.leaving(this, alone);
  }

  @Override
  public void pauseClients() {
    isPaused = true;
    clients.accounts().forEach(clients::follow);
  }

  @Override
  public void resumeClients() {
    isPaused = false;
    clients.accounts().forEach(clients::follow);
  }

  @Override
  public synchronized Replicas replicate(LocalPeer peer, Replicas.Listener listener) {
    replicas = new HostedReplicas(this, peer, listener);
    return replicas;
  }

  /** Keeps file streams in memory too. Call it before the first stream. */
  public synchronized void keepInMemory() {
    hasDisk = false;
  }

  /** Sets what opens the folders of chunks. Call it before {@link #open}. */
  public synchronized void chunkJournals(JournalProvider provider) {
    chunkJournals = provider;
  }

  /** Sets who decides on unclean elections. Call it before {@link #open}. */
  public synchronized void uncleanElections(UncleanElection.Policy policy) {
    uncleanElections = policy;
  }

  @Override
  synchronized UncleanElection.Policy uncleanElections() {
    return uncleanElections;
  }

  @Override
  synchronized Shard metaShard() {
    return metaShard;
  }

  @Override
  public Set<String> accounts() {
    return accounts.keySet();
  }

  private void openFiles() throws IOException {
    guard.checkDirectories();
    FileShards opened =
        new FileShards(
            directory,
            guard,
            options.get(),
            executors,
            readers,
            settings,
            chunkJournals,
            () -> limit(Storage.FILE));
    opened.open(journals, new FileShards.Groups(replicas, this::formerReplicas));
    opened.eachSecond(clients::findMissing);
    opened.eachSecond(opened::updateLosses);
    opened.all().forEach(this::watch);
    files = opened;
    metaShard = replicas == null ? null : opened.meta();
    archiving.recovered();
  }

  private void openMemory(int at, MemoryLog log) throws IOException {
    Shard shard = new Shard(settings.ofMemory(log, replicas), true, named("memory-" + (at + 1)));
    shard.recover();
    left.dropMemory(at);
    log.dropCheckpoint();
    shard.start();
    watch(shard);
    memory[at] = shard;
    memoryLogs[at] = log;
  }

  /** Leaves all that is only in memory for the next start, once the host is closed. */
  public synchronized void handOver() {
    clockSteps.exchange(left.handover());
    for (int at = 0; at < memory.length; at++) {
      if (memory[at] != null) {
        left.leaveMemory(at, memory[at], memoryLogs[at]);
      }
    }
    reload.leave();
  }

  private void watch(Shard shard) {
    shards.add(shard);
    Future<?> checks = watchdogs.scheduleWithFixedDelay(shard::check, 1, 1, TimeUnit.SECONDS);
    shard.whenEnded().whenComplete((ended, failure) -> checks.cancel(false));
  }

  private ThreadFactory named(String name) {
    return executors.threads(name);
  }

  /**
   * Lets the streams of an account rest while it is gone or may not use JetStream, and go on then.
   */
  public void onAccountChanged(String account) {
    clients.follow(account);
    if (accounts.containsKey(account) && limits.apply(account).isEmpty()) {
      shards.forEach(shard -> shard.release(account));
    }
  }

  /** Tells the replicas that the routes to a peer have opened or closed. */
  public void onRouteChanged(String peer, boolean isOpen) {
    for (Shard shard : shards) {
      shard.execute(
          () ->
              List.copyOf(shard.table().all()).stream()
                  .map(stream -> stream.replica())
                  .filter(Objects::nonNull)
                  .forEach(replica -> replica.routeChanged(peer, isOpen)));
    }
  }

  @Override
  public AccountStreams streams(String account) {
    return local(account);
  }

  /** See {@link io.natrium.spi.session.StreamCounts}. */
  public OptionalLong messages(String account, String stream, Instant created) {
    LocalStreams known = accounts.get(account);
    return known == null ? OptionalLong.empty() : known.messages(stream, created);
  }

  @Override
  LocalStreams local(String account) {
    return accounts.computeIfAbsent(
        account,
        name ->
            new LocalStreams(
                name,
                usageOf(name),
                config -> shard(name, config),
                archiving::delete,
                LocalStreams.Timer.SYSTEM));
  }

  private StorageUsage usageOf(String account) {
    Allowance share = allowance;
    return share == null
        ? new StorageUsage(
            usage, (kind, copies) -> limits.apply(account).map(each -> each.max(kind)).orElse(-1L))
        : new StorageUsage(
            usage,
            (kind, copies) -> share.bytes(account, kind, copies),
            () ->
                share.hasTiers(account)
                    ? StorageUsage.Billing.BY_TIER
                    : StorageUsage.Billing.EACH_REPLICA);
  }

  @Override
  public long used(String account, Storage kind, int replicas) {
    return local(account).bytes().get(kind, replicas);
  }

  /**
   * Most bytes of all streams of a kind. Those in memory get half of the heap at most: without room
   * there the server would end.
   */
  public long limit(Storage kind) {
    long configured = options.get().limits().max(kind);
    if (kind == Storage.FILE) {
      return configured;
    }
    long room = CappedHeap.MEMORY_STREAMS.of(heapSize);
    return configured < 0 ? room : Math.min(configured, room);
  }

  /** The heap that all streams and consumers take. */
  public HeapBudget heap() {
    return usage.heap();
  }

  @Override
  public long usedBy(String account, String stream) {
    return local(account).find(stream).map(Stream::localBytes).orElse(0L);
  }

  /** Bytes that all streams of a kind take. */
  public long used(Storage kind) {
    return usage.get(kind);
  }

  /** Only a restart ends a failure, and may end a stall, so they count for every request. */
  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    if (guard.loss().isPresent()) {
      return guard
          .loss()
          .map(
              loss ->
                  new Problem("JetStream has lost its store: " + loss)
                      .remedy("bring the store back and restart the server"));
    }
    return shards.stream()
        .map(FileShards::failure)
        .filter(failure -> !failure.isEmpty())
        .findFirst()
        .map(
            failure ->
                new Problem("JetStream " + failure).remedy("see the log, and restart the server"))
        .or(this::stall);
  }

  /** A restart does not end a loss, so the probes that restart a server leave it out. */
  @Override
  public Optional<Problem> loss(MonitorRequest request) {
    if (request.flag("js-enabled-only") || request.flag("js-server-only")) {
      return Optional.empty();
    }
    return shards.stream()
        .flatMap(shard -> shard.losses().flatMap(StreamLosses::problem).stream())
        .findFirst();
  }

  /**
   * The configuration with which the server itself creates a stream. It begins behind a stream of
   * that name which the store has lost, or readers that remember a sequence would skip messages.
   */
  public StreamConfig succeeding(String account, StreamConfig config) {
    long end =
        shards.stream()
            .flatMap(shard -> shard.losses().stream())
            .mapToLong(losses -> losses.endOfLost(account, config.name()))
            .max()
            .orElse(0);
    // A mirror or a copy has the sequences of its origin.
    if (end < Math.max(1, config.firstSeq()) || config.mirror().isPresent() || config.isStandby()) {
      return config;
    }
    LOG.warn(
        "Stream '{} > {}' begins at sequence {}, behind those of a lost stream",
        account,
        config.name(),
        end + 1);
    return config.toBuilder().firstSeq(end + 1).build();
  }

  private Optional<Problem> stall() {
    return shards.stream()
        .map(shard -> shard.watchdog().stall())
        .filter(stall -> !stall.isEmpty())
        .findFirst()
        .map(
            stall ->
                new Problem("JetStream " + stall)
                    .remedy(
                        "check the disk; if it works, take a thread dump and restart the server"));
  }

  @Override
  public void allow(Allowance share) {
    allowance = share;
  }

  @Override
  synchronized Shard shard(String account, StreamConfig config) {
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(isClosed); // as for all requests that the end overtakes

    try {
      if (config.storage() == Storage.FILE && hasDisk) {
        if (files == null) {
          openFiles();
        }
        return files.place(account, config.name());
      }
      int at = Math.floorMod(31 * account.hashCode() + config.name().hashCode(), memory.length);
      if (memory[at] == null) {
        openMemory(at, new MemoryLog(heapSize));
      }
      return memory[at];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Stores what has come, and ends.
   *
   * @return completes when all logs are closed
   */
  public synchronized CompletionStage<Void> close() {
    isClosed = true;
    stepChecks.cancel(false);
    dropReports.cancel(false);
    watchdogs.shutdown();
    inspections.cancel(false);
    List<CompletableFuture<Void>> closed = new ArrayList<>();
    for (Shard shard : memory) {
      if (shard != null) {
        closed.add(shard.close().toCompletableFuture());
      }
    }
    if (files != null) {
      closed.add(files.close().toCompletableFuture());
    }
    return CompletableFuture.allOf(closed.toArray(new CompletableFuture<?>[0]))
        .whenComplete(
            (done, failure) -> {
              overload.backpressure().close();
              overload.drops().reportAll();
              readers.shutdown();
              archiving.close();
            });
  }
}
