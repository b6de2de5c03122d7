package io.natrium.jetstream;

import io.natrium.jetstream.advisory.OutOfStorage;
import io.natrium.jetstream.api.JetStreamApi;
import io.natrium.jetstream.api.StoreDisk;
import io.natrium.jetstream.backup.BackupWorkers;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.cluster.ReloadTurn;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.ConsumerDirectory;
import io.natrium.jetstream.consumer.HostedConsumers;
import io.natrium.jetstream.declared.Declarations;
import io.natrium.jetstream.declared.DeclaredStream;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.host.StreamHost;
import io.natrium.jetstream.migration.ForeignStore;
import io.natrium.jetstream.options.EntitledAccounts;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.source.HostedSources;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.JournalMeter;
import io.natrium.shared.log.journal.StoreGuard;
import io.natrium.spi.Registration;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.link.LeaderHandover;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.FeatureFlags;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.session.JetStreamSandbox;
import io.natrium.spi.session.Pause;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.session.StreamCounts;
import io.natrium.spi.store.Archives;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JetStream from when it is switched on until it is switched off. Thread: one at a time. */
final class RunningJetStream {

  private static final Logger LOG = LoggerFactory.getLogger(JetStreamPlugin.class);

  /** Backups and restores of streams at the same time; others wait. */
  private static final int BACKUPS = 4;

  private static final Duration MAX_STEP = Duration.ofSeconds(6);

  /** A backup or a restore cannot be carried over, so a reload waits so long for them. */
  private static final Duration MAX_BACKUP = Duration.ofSeconds(30);

  /**
   * More than all steps of {@link #pause} together. {@code multipliedBy} would initialize {@code
   * BigDecimal}, which costs a start 25 ms.
   */
  static final Duration MAX_DELAY =
      ReloadTurn.MAX_WAIT.plusSeconds(9 * MAX_STEP.toSeconds()).plus(MAX_BACKUP);

  private final MemoryBudget memory;
  private final StreamHost streams;
  private final StoreDisk disk;
  private final Pause pause;
  private final BackupWorkers backups;
  private final JetStreamApi api;
  private final Declarations declarations;
  private final Sandboxes sandboxes;
  private final Optional<JetStreamCluster> cluster;
  private final List<Registration> services = new ArrayList<>();
  private final JournalMeter meter = new JournalMeter();
  private CompletionStage<Void> left;
  private CompletionStage<Void> closed;

  /**
   * Makes the parts. Nothing is opened yet.
   *
   * @param options in force
   * @param journals writes streams in files
   */
  RunningJetStream(
      PluginContext context,
      Supplier<ServerProfile> profile,
      Supplier<JetStreamOptions> options,
      Path directory,
      JournalProvider journals,
      Archives archives,
      KernelServices kernel,
      RouteWatch routes) {
    // As in nats-server, only what clients and leaf nodes publish is mapped. So a republished
    // message, or a request that names the domain, is mapped once and cannot come round again.
    Sessions sessions = context.sessions().withoutMappings();
    pause = sessions.pause();
    sandboxes = new Sandboxes(context);
    memory = context.executors().memory().scope();
    EntitledAccounts entitled = new EntitledAccounts(context.accounts());
    ConsumerDirectory consumers = new ConsumerDirectory();
    FeatureFlags flags = kernel.flags();
    BooleanSupplier isLongAckForm = () -> flags.isSet("js_ack_fc_v2");
    streams =
        new StreamHost(
            options,
            directory,
            sessions,
            kernel.handover(),
            context.executors(),
            memory,
            archives,
            kernel.schemas(),
            entitled::limits,
            shard ->
                new HostedConsumers(
                    shard, this::reachable, consumers, options.get().domain(), isLongAckForm),
            shard -> new HostedSources(shard, options.get().domain()));
    disk = new StoreDisk(directory.getParent());
    HostedAccounts accounts = new HostedAccounts(sessions, entitled, streams, consumers, disk);
    cluster =
        options.get().cluster().isClustered()
            ? Optional.of(
                new JetStreamCluster(
                    context,
                    profile,
                    options,
                    streams,
                    accounts,
                    kernel::foreignClusters,
                    routes::servers,
                    kernel::isServerReady))
            : Optional.empty();
    cluster.ifPresent(joined -> consumers.onDurableChange(joined.durables()::changed));
    services.add(kernel.accounts().observe(streams::onAccountChanged));
    meter.onFailedFsync(new StoppedStore(kernel.handover())::remember);
    meter.onUnwritten(
        new OutOfStorage(context, () -> profile.get().cluster(), options.get().domain()));
    cluster.map(JetStreamCluster::elections).ifPresent(streams::uncleanElections);
    streams.chunkJournals(meter.around(new ChunkJournals()));

    streams.use(meter.around(journals));

    backups = new BackupWorkers(context.executors().pool("backup", BACKUPS), directory.getParent());
    ScheduledExecutorService answering = context.executors().pool("api", 1);
    api =
        new JetStreamApi(
            context.server(),
            sessions,
            answering,
            context.executors().pool("listing", 1),
            memory,
            backups,
            options,
            () -> profile.get().maxPayload(),
            accounts,
            consumers.problems(),
            cluster,
            Optional.of(kernel.audit()));
    services.add(kernel.accounts().observe(api::onAccountChanged));
    declarations =
        new Declarations(new OwnRequests(), context.executors().pool("declared", 1), answering);
  }

  /** Recovers the streams, and serves clients. After a failure, call {@link #abort}. Blocks. */
  void open(PluginContext context, Path directory, JetStreamOptions options, Executor resuming)
      throws IOException {
    streams.open(Peer.idOf(context.server().name()));
    logStart(directory, options);
    Optional<ReloadTurn> returning = turn().filter(any -> pause.isOn());
    returning.ifPresent(ReloadTurn::returning);
    cluster.ifPresent(JetStreamCluster::start);
    cluster.ifPresent(
        started ->
            services.add(context.publish(LeaderHandover.class, started.leadership()::handOver)));
    cluster.ifPresent(started -> services.addAll(started.describeIn(context.monitoring())));
    describeIn(context.monitoring());

    services.add(api.serve(context, disk));
    services.add(context.publish(JetStreamSandbox.class, sandboxes));
    services.add(context.publish(StreamCounts.class, streams::messages));
    if (returning.isEmpty()) {
      finish("take over", streams.reload().takeOver(), MAX_STEP);
      return;
    }
    pause.begin();
    pause.whenOver().thenRun(returning.get()::resumed);
    returning
        .get()
        .whenBack()
        .thenCompose(back -> streams.reload().takeOver())
        .thenRunAsync(pause::end, resuming);
  }

  private Optional<ReloadTurn> turn() {
    return cluster.map(JetStreamCluster::reloadTurn);
  }

  /** Has the kernel hold all further messages, answers the earlier ones, and hands over. Blocks. */
  void pause() {
    finish("complete its backups and restores", backups.whenIdle(), MAX_BACKUP);
    boolean mayHold =
        turn()
            .map(
                own ->
                    finish(
                            "hand over its leaders",
                            own.take(),
                            ReloadTurn.MAX_WAIT.plus(MAX_STEP.multipliedBy(4)))
                        .orElse(false))
            .orElse(true);
    if (mayHold) {
      pause.begin();
      finish(
          "answer its requests", api.whenIdle().thenCompose(idle -> backups.whenIdle()), MAX_STEP);
    } else {
      LOG.warn(
          "JetStream turns clients away during this reload: it leads streams that other servers would not leave to it");
    }
    turn().ifPresent(own -> finish("answer the other servers", own.leave(), MAX_STEP));
    left = CompletableFuture.completedStage(null);
    if (mayHold) {
      finish("close its store", handOver(), MAX_STEP.multipliedBy(2));
    }
  }

  /** Waits for a step of a reload, which goes on whatever comes of that. */
  private static <T> Optional<T> finish(String what, CompletionStage<T> step, Duration max) {
    LOG.debug("JetStream begins to {}", what);
    try {
      return Optional.ofNullable(
          step.toCompletableFuture().get(max.toNanos(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("JetStream could not {} for the reload: {}", what, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }

  /** Ends a start that has failed, and leaves again what it has taken over. */
  CompletionStage<Void> abort() {
    left = CompletableFuture.completedStage(null);
    return handOver();
  }

  private void logStart(Path directory, JetStreamOptions options) {
    LOG.info("JetStream keeps streams in {}", directory);
    ContainerMemory.warning(cluster.isPresent()).ifPresent(LOG::warn);
    warnOfSmallHeap(options.limits().maxMemory());
    if (options.encryption().isOn()) {
      LOG.info("Streams in files are encrypted with {}", options.encryption());
    }
    if (!options.syncInterval().isZero()) {
      LOG.info(
          "Acknowledged messages may be lost with the power for {}, as sync_interval says",
          GoDuration.format(options.syncInterval()));
    }
  }

  /** Warns of the streams of nats-server that this server does not continue. Blocks. */
  void compareWith(ForeignStore foreign, PluginContext context) {
    if (cluster.isEmpty()) {
      ForeignStoreCheck.alone(foreign, streams);
    } else {
      services.add(
          ForeignStoreCheck.inCluster(
              foreign, cluster.get().meta(), context.executors().pool("foreign-store", 1)));
    }
  }

  private void describeIn(Monitoring monitoring) {
    services.add(monitoring.describe("journal", meter::describe));
    services.add(monitoring.describe("jetstream_heap", streams.heap()::describe));
    services.add(monitoring.describe("stream_drops", streams.drops()::describe));
    services.add(monitoring.describe("archive", streams.archiving()::describe));
    services.add(monitoring.describe("declarations", declarations::describe));
    services.add(monitoring.health("journal", meter));
    services.add(monitoring.health("shards", streams));
    services.add(monitoring.health("losses", streams::loss));
    services.add(monitoring.health("archive", streams.archiving()));
  }

  /** The streams to which the consumers of an account can send dead letters. */
  private AccountStreams reachable(String account) {
    return cluster.map(all -> all.streams(account)).orElseGet(() -> streams.streams(account));
  }

  /**
   * Creates the declared streams that are missing, while {@code isCurrent}. Blocks, except in a
   * cluster, whose other servers may only start once this one is ready. Thread: any.
   */
  void provide(List<DeclaredStream> declared, BooleanSupplier isCurrent) {
    declarations.apply(declared, isCurrent, cluster.isEmpty());
  }

  /** The API, as the declarations use it. */
  private final class OwnRequests implements Declarations.Api {
    @Override
    public CompletableFuture<String> ask(String account, String subject, String body) {
      // A server of a cluster takes over its memory streams only at the end of a reload's pause.
      return cluster.isEmpty()
          ? api.ask(account, subject, body)
          : pause
              .whenOver()
              .thenCompose(over -> api.ask(account, subject, body))
              .toCompletableFuture();
    }

    @Override
    public CompletableFuture<Optional<String>> obstacle() {
      return cluster
          .map(JetStreamCluster::openOffer)
          .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    @Override
    public StreamConfig succeeding(String account, StreamConfig config) {
      return streams.succeeding(account, config);
    }
  }

  /** Makes other servers the leaders, before a planned stop. The stage does not fail. */
  CompletionStage<Void> leave() {
    left =
        cluster.isEmpty() || closed != null
            ? CompletableFuture.completedStage(null)
            : cluster.get().leave().handle((done, failure) -> null);
    return left;
  }

  /** Makes other servers the leaders, before the routes close. Thread: any. */
  CompletionStage<?> stepAside() {
    return cluster.isEmpty() ? CompletableFuture.completedStage(null) : cluster.get().stepAside();
  }

  /** Thread: any. */
  void onRouteChanged(String server, boolean isOpen) {
    if (cluster.isPresent()) {
      streams.onRouteChanged(Peer.idOf(server), isOpen);
    }
  }

  StoreGuard guard() {
    return streams.guard();
  }

  /** Ends without a transfer of leadership, which needs a store. */
  CompletionStage<Void> abandon() {
    left = CompletableFuture.completedStage(null);
    return close();
  }

  /** Writes streams in files with another kind of journal. Blocks. */
  void use(JournalProvider journals) {
    streams.use(meter.around(journals));
  }

  /**
   * Ends; what has come is stored. Idempotent.
   *
   * @return completes when the store is closed
   */
  CompletionStage<Void> close() {
    if (closed == null) {
      closed = (left == null ? leave() : left).thenCompose(done -> end());
    }
    return closed;
  }

  private CompletionStage<Void> end() {
    declarations.close();
    services.forEach(Registration::close);
    cluster.ifPresent(JetStreamCluster::stop);
    CompletionStage<Void> stored = streams.close().runAfterBoth(sandboxes.close(), () -> {});
    return stored
        .exceptionally(reportedBelow -> null)
        .thenCompose(ended -> api.dismiss())
        .thenCompose(told -> stored)
        .whenComplete(
            (ended, failure) -> {
              api.close();
              memory.close();
              cluster.ifPresent(JetStreamCluster::close);
            });
  }

  /**
   * Ends likewise, and leaves the streams in memory for the next start of the plugin, unless it has
   * ended before.
   */
  CompletionStage<Void> handOver() {
    if (closed == null) {
      left = pause.isOn() ? streams.reload().rest() : left;
      closed = close().whenComplete((ended, failure) -> streams.handOver());
    }
    return closed;
  }

  private void warnOfSmallHeap(long maxMemory) {
    long heap = memory.total();
    if (maxMemory > CappedHeap.MEMORY_STREAMS.of(heap)) {
      LOG.warn(
          "max_memory_store is {} MB, but with a heap of {} MB, memory streams get at most {} MB;"
              + " raise -Xmx in conf/jvm.options",
          maxMemory >> 20,
          heap >> 20,
          Math.min(CappedHeap.MEMORY_STREAMS.of(heap), streams.heap().limit()) >> 20);
    }
  }
}
