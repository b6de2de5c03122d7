package io.natrium.jetstream;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.migration.ForeignStore;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.options.JetStreamSection;
import io.natrium.jetstream.options.MachineLimits;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.Registration;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.link.LeaderHandover;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.HealthCheck.Problem;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.plugin.ServerReady;
import io.natrium.spi.session.JetStreamSandbox;
import io.natrium.spi.session.StreamCounts;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.Archives;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.StateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JetStream: streams that store what is published, consumers, and their API. Thread: the plugin's
 * control thread, or that on which a reload switches JetStream on or off.
 */
public final class JetStreamPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(JetStreamPlugin.class);

  /** A store that is recovered after a crash may take so long. */
  private static final Duration LONGEST_START = Duration.ofHours(1);

  private static final Duration LONGEST_STOP = Duration.ofSeconds(8);

  private static final String DEFAULT_JOURNAL = "chronicle";

  private final KernelServices kernel = new KernelServices();
  private ConfigHandle<JetStreamOptions> configured;
  private volatile JetStreamOptions options = JetStreamOptions.DISABLED;
  private volatile Optional<ServerProfile> profile = Optional.empty();
  private volatile PluginContext context;
  private volatile List<Archives> archives = List.of();
  private Executor switching;
  private final JournalProvider plainFiles = new FileJournals();
  private List<JournalProvider> offered = List.of();
  private JournalProvider journals = plainFiles;
  private String journalWarning = "";

  /** Null until JetStream is switched on. */
  private Path store;

  /** Null while JetStream is switched off. */
  private volatile RunningJetStream running;

  /** Null unless JetStream runs without {@code store_dir}. */
  private DefaultStore standard;

  private final String application;
  private final boolean mayTakeOver;
  private boolean isShuttingDown;

  private Optional<StoreClaim> claim = Optional.empty();

  /** The health check that says why JetStream is off although it is configured. */
  private Registration outage = () -> {};

  private volatile boolean isEnding;
  private final RouteWatch routes =
      new RouteWatch(() -> Optional.ofNullable(isEnding ? null : running));

  /** Makes the plugin. */
  public JetStreamPlugin() {
    this("", true);
  }

  /**
   * Makes the plugin for the server within an application. Without {@code store_dir}, its store
   * lasts under the name of that application, also on a random port.
   *
   * @param mayTakeOver whether a store that 0.7.0 has left in the temporary directory can be its
   *     own
   */
  public JetStreamPlugin(String application, boolean mayTakeOver) {
    this.mayTakeOver = mayTakeOver;
    this.application = application;
  }

  @Override
  public void declare(Declaration declaration) {
    configured = declaration.section(new JetStreamSection(this::reloaded));
    declaration.uses(ServerProfile.class, true);
    declaration.usesAll(JournalProvider.class, this::offer);
    declaration.usesAll(Archives.class, all -> archives = List.copyOf(all));
    declaration.uses(ServerReady.class, false);
    declaration.uses(ClusterGossip.class, false);
    declaration.provides(LeaderHandover.class);
    declaration.provides(JetStreamSandbox.class);
    declaration.provides(StreamCounts.class);
    declaration.provides(StateDirectory.class);
    KernelServices.declare(declaration);
    declaration.startWithin(LONGEST_START);
    declaration.delaysReloadBy(RunningJetStream.MAX_DELAY);
  }

  @Override
  public void start(PluginContext given) throws IOException {
    options = configured.get();
    switching = given.executors().serial("switch");
    if (options.enabled()) {
      // Loading the parser takes longer than the first request to the API.
      switching.execute(() -> StoredConfig.ofStream("{\"name\":\"S\",\"subjects\":[\"s\"]}"));
    }
    given.whenAvailable(ServerProfile.class, found -> profile = found);
    kernel.follow(given);
    given.whenAvailable(ClusterGossip.class, routes::follow);
    context = given;
    synchronized (this) {
      isEnding = false; // one object may live several times
      isShuttingDown = false;
      follow();
    }
    provideDeclared();
    given.whenAvailable(ServerReady.class, ready -> ready.ifPresent(any -> prepare()));
  }

  /**
   * A new store begins with its first stream, whose client should not wait for libraries to load.
   */
  private synchronized void prepare() {
    if (running != null) {
      journals.prepare();
    }
  }

  private synchronized void offer(List<JournalProvider> all) {
    offered = Stream.concat(Stream.of(plainFiles), all.stream()).toList();
    if (running == null) {
      journals = plainFiles; // holds no provider that has left
    } else {
      changeJournals();
    }
  }

  /** Empty if the options name a kind that no plugin offers. */
  private Optional<JournalProvider> chosenJournals() {
    boolean named = !options.journal().isEmpty();
    String kind = named ? options.journal() : DEFAULT_JOURNAL;
    return offered.stream()
        .filter(provider -> provider.kind().equals(kind))
        .findFirst()
        .map(this::safe)
        .or(() -> named ? Optional.empty() : Optional.of(plainFiles));
  }

  /** Plain files take the place of a default that is unsafe here; a named journal is respected. */
  private JournalProvider safe(JournalProvider chosen) {
    Optional<String> flaw = chosen.unsafeIn(store);
    boolean named = !options.journal().isEmpty();
    String outcome =
        named ? "it is used because \"journal\" names it" : "JetStream uses the journal \"file\"";
    String warning =
        flaw.map(
                why ->
                    "The journal \"%s\" is unsafe in %s: %s; %s"
                        .formatted(chosen.kind(), store, why, outcome))
            .orElse("");
    if (!warning.isEmpty() && !warning.equals(journalWarning)) {
      LOG.warn("{}", warning);
    }
    journalWarning = warning;
    return named || flaw.isEmpty() ? chosen : plainFiles;
  }

  private String missingJournal() {
    return "no plugin offers the journal \"%s\"; install one, or set journal to one of %s"
        .formatted(options.journal(), offered.stream().map(JournalProvider::kind).toList());
  }

  private void changeJournals() {
    Optional<JournalProvider> chosen = chosenJournals();
    if (chosen.isEmpty()) {
      LOG.warn("JetStream writes plain files: {}", missingJournal());
    }
    if (chosen.orElse(plainFiles) != journals) {
      journals = chosen.orElse(plainFiles);
      running.use(journals);
      LOG.info("JetStream writes with the journal \"{}\" from now on", journals.kind());
    }
  }

  private void reloaded(JetStreamOptions changed) {
    options = changed;
    if (context != null) { // else the start has yet to come
      switching.execute(this::switchOver);
    }
  }

  private void switchOver() {
    try {
      follow();
      provideDeclared();
    } catch (IOException | RuntimeException e) {
      LOG.error("JetStream cannot be switched {}", options.enabled() ? "on" : "off", e);
    }
  }

  /**
   * Switches JetStream and its journal as the options say. Blocks until the store is open or
   * closed.
   */
  private synchronized void follow() throws IOException {
    outage.close();
    if (options.enabled() && running == null && !isEnding) {
      StoppedStore stopped = new StoppedStore(kernel.handover());
      Optional<String> failure = stopped.failure().or(() -> stopped.loss(options.storeDir()));
      if (failure.isPresent()) {
        stayStopped(failure.get());
        return;
      }
      try {
        store = directory();
        claimStore();
        switchOn();
      } catch (IOException | RuntimeException e) {
        releaseStore();
        reportOff(e);
        throw e;
      }
      guardStore(stopped);
    } else if (!options.enabled() && running != null && !isEnding) {
      RunningJetStream former = running;
      running = null;
      try {
        former.close().toCompletableFuture().join();
      } finally {
        releaseStore();
      }
      LOG.info("JetStream is switched off");
    } else if (running != null && !isEnding) {
      changeJournals();
    }
  }

  private void guardStore(StoppedStore stopped) throws IOException {
    stopped.expect(options.storeDir(), List.of());
    RunningJetStream guarded = running;
    guarded
        .guard()
        .onLoss(
            loss -> {
              stopped.remember(loss);
              LOG.error(
                  "JetStream has lost its store: {}; bring it back and restart the server", loss);
              if (options.cluster().isClustered()) {
                switching.execute(() -> leaveCluster(guarded, loss));
              }
            });
    // An unused temporary directory is no volume that could come back and hide later streams.
    if ((standard == null || !standard.isTemporary()) && options.limits().max(Storage.FILE) != 0) {
      guarded.guard().watch(store.getParent());
    }
  }

  /** A member without its store must not vote, lead or get replicas, not even of memory streams. */
  private synchronized void leaveCluster(RunningJetStream lost, String loss) {
    if (lost.equals(running) && !isEnding) {
      running = null;
      outage = context.monitoring().health("store", request -> Optional.of(stopped(loss)));
      await(lost.abandon());
      releaseStore();
    }
  }

  private static Problem stopped(String failure) {
    return new Problem(failure).remedy("repair the disk and restart the server");
  }

  /** Fails every probe, as the store did when it stopped. */
  private void stayStopped(String failure) {
    LOG.error("JetStream stays stopped until the server restarts, because {}", failure);
    outage = context.monitoring().health("journal", request -> Optional.of(stopped(failure)));
  }

  private void reportOff(Exception failure) {
    Problem problem =
        new Problem("JetStream cannot be switched on: " + FailureText.of(failure))
            .remedy("fix the cause and reload the plugin");
    HealthCheck check =
        request ->
            request.flag("js-enabled-only") || request.flag("js-server-only")
                ? Optional.empty()
                : Optional.of(problem);
    outage = context.monitoring().health("jetstream_start", check);
  }

  private void switchOn() throws IOException {
    journals = chosenJournals().orElseThrow(() -> new IOException(missingJournal()));
    Optional<ForeignStore> foreign =
        ForeignStore.admit(store.getParent(), store, options, claim.isPresent());
    Path usual = StoreLocation.ofProcess().temporary().resolve("nats").resolve("jetstream");
    if (foreign.isEmpty()
        && standard != null
        && !standard.isTemporary()
        && Files.isReadable(usual)) {
      foreign = ForeignStore.admit(usual, store, options, claim.isPresent());
    }
    MachineLimits bounded =
        new MachineLimits(() -> options, store, context.executors().memory().total());
    RunningJetStream made =
        new RunningJetStream(
            context,
            () -> profile.orElseThrow(),
            bounded,
            store,
            journals,
            this::archive,
            kernel,
            routes);
    try {
      made.open(context, store, bounded.get(), context.executors().serial("resume"));
    } catch (IOException | RuntimeException | Error e) {
      await(made.abort());
      throw e;
    }
    running = made;
    if (foreign.isPresent()) {
      running.compareWith(foreign.get(), context);
    }
  }

  /**
   * A conflict does not end the start, because servers with only memory streams can share a store.
   */
  private void claimStore() {
    if (options.limits().max(Storage.FILE) == 0) {
      return;
    }
    try {
      claim = StoreClaim.take(store.getParent());
    } catch (IOException e) {
      LOG.warn("The store directory cannot be locked: {}", FailureText.of(e));
      return;
    }
    if (claim.isEmpty()) {
      LOG.error(
          "The store {} is in use by another server, so only one of them can have file streams; give each its own store_dir",
          store);
    }
  }

  private void releaseStore() {
    claim.ifPresent(StoreClaim::close);
    claim = Optional.empty();
  }

  /** May block, so it runs without the lock. A later reload brings its own pass. */
  private void provideDeclared() {
    JetStreamOptions wanted = options;
    RunningJetStream open = running;
    if (open != null && wanted.enabled()) {
      open.provide(wanted.declared(), () -> !isEnding && options.equals(wanted));
    }
  }

  private Optional<Archive> archive(String name) {
    return archives.stream().flatMap(offer -> offer.find(name).stream()).findFirst();
  }

  private Path directory() throws IOException {
    String store = options.storeDir();
    Optional<Path> named =
        store.isEmpty()
            ? profile.flatMap(ServerProfile::storeDirectory)
            : Optional.of(Path.of(store));
    if (named.isPresent()) {
      FormerStores.reserve(named.get());
      return DefaultStore.storeIn(named.get());
    }
    if (standard == null) {
      int port = profile.orElseThrow().listenPort();
      standard =
          new StoreChoice(StoreLocation.ofProcess(), options, application, mayTakeOver)
              .claim(context.server(), port, kernel.handover());
      if (!standard.isTemporary()) {
        context.publish(StateDirectory.class, standard::root);
      }
    }
    return DefaultStore.storeIn(standard.root());
  }

  /** A transfer of leadership needs the answers of the other servers (CORE-39). */
  @Override
  public synchronized void beforeDrain(DrainReason reason, Duration grace) {
    if (running != null && reason == DrainReason.RELOAD) {
      isEnding = true;
      running.pause();
    } else if (running != null) {
      running
          .leave()
          .toCompletableFuture()
          .completeOnTimeout(null, grace.toMillis() / 2, TimeUnit.MILLISECONDS)
          .join();
    }
  }

  @Override
  public synchronized CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    if (reason == DrainReason.LAME_DUCK) {
      return running == null ? CompletableFuture.completedStage(null) : running.leave();
    }
    isEnding = true;
    isShuttingDown = reason == DrainReason.SHUTDOWN;
    if (running == null) {
      return CompletableFuture.completedStage(null);
    }
    return reason == DrainReason.SHUTDOWN ? running.close() : running.handOver();
  }

  @Override
  public synchronized void stop() {
    routes.follow(Optional.empty());
    isEnding = true;
    RunningJetStream open = running;
    running = null;
    if (open != null) {
      // A failed start is followed by no drain, and a drain may get no time.
      await(open.handOver());
      new StoppedStore(kernel.handover()).expect(options.storeDir(), open.guard().directories());
    }
    releaseStore();
    if (standard != null && isShuttingDown) {
      standard.end();
    } else if (standard != null) {
      standard.release();
    }
    standard = null;
  }

  private static void await(CompletionStage<Void> closed) {
    try {
      closed.toCompletableFuture().get(LONGEST_STOP.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.error("The store was not closed in order", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
