package io.natrium.jetstream;

import io.natrium.jetstream.api.JetStreamAccount;
import io.natrium.jetstream.api.JetStreamApi;
import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.backup.BackupWorkers;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.ConsumerDirectory;
import io.natrium.jetstream.consumer.ConsumerRequests;
import io.natrium.jetstream.consumer.HostedConsumers;
import io.natrium.jetstream.host.StreamHost;
import io.natrium.jetstream.ingest.SchemaService;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.source.HostedSources;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamLifecycle;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.JetStreamSandbox;
import io.natrium.spi.session.Pause;
import io.natrium.spi.session.SessionSpec;
import io.natrium.spi.session.Sessions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JetStreams that share nothing but their code with that of the server. Thread: any. */
final class Sandboxes implements JetStreamSandbox {

  private static final Logger LOG = LoggerFactory.getLogger(Sandboxes.class);
  private static final String ACCOUNT = "sandbox";
  private static final long HEAP = 16 << 20;

  private final PluginContext context;
  private final Set<Sandbox> open = ConcurrentHashMap.newKeySet();
  private boolean isClosed;

  Sandboxes(PluginContext context) {
    this.context = context;
  }

  @Override
  public synchronized InternalClient open() {
    if (isClosed) {
      throw new IllegalStateException("JetStream is ending");
    }
    Sandbox sandbox = new Sandbox();
    open.add(sandbox);
    return sandbox.client;
  }

  /** Ends those that their clients have not. */
  synchronized CompletionStage<Void> close() {
    isClosed = true;
    return CompletableFuture.allOf(
        open.stream().map(Sandbox::end).toArray(CompletableFuture<?>[]::new));
  }

  private final class Sandbox implements Sessions, JetStreamApi.Hosted {

    private final SandboxClient client = new SandboxClient(this::end);
    private final SandboxClient requests = client.newPeer();
    private final ConsumerDirectory consumers = new ConsumerDirectory();
    private final Optional<SandboxFolder> folder;
    private final StreamHost host;
    private final JetStreamApi api;

    /** Null while it runs. */
    private CompletableFuture<Void> ended;

    Sandbox() {
      Supplier<JetStreamOptions> options = () -> JetStreamOptions.ENABLED;
      MemoryBudget memory = MemoryBudget.of(HEAP);
      Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
      folder = SandboxFolder.in(temporary);
      host =
          new StreamHost(
              options,
              folder.map(SandboxFolder::store).orElse(temporary),
              this,
              (name, buffers) -> List.of(),
              context.executors(),
              memory,
              archive -> Optional.empty(),
              new SchemaService(),
              account -> Optional.of(AccountLimits.NONE),
              shard -> new HostedConsumers(shard, this::streams, consumers, "", () -> false),
              shard -> new HostedSources(shard, ""));
      if (folder.isEmpty()) {
        host.keepInMemory();
      }
      ScheduledExecutorService thread = context.executors().pool("sandbox", 1);
      api =
          new JetStreamApi(
              context.server(),
              this,
              thread,
              thread,
              memory,
              new BackupWorkers(context.executors().pool("sandbox", 1), temporary),
              options,
              () -> Integer.MAX_VALUE,
              this,
              consumers.problems(),
              Optional.empty(),
              Optional.empty());
      api.serve(ACCOUNT, requests);
    }

    synchronized CompletableFuture<Void> end() {
      if (ended == null) {
        requests.close();
        ended =
            api.whenIdle()
                .toCompletableFuture()
                .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                .thenCompose(idle -> host.close())
                .exceptionally(
                    failure -> {
                      LOG.debug("A sandbox was not closed in order", failure);
                      return null;
                    })
                .thenRun(
                    () -> {
                      api.close();
                      folder.ifPresent(SandboxFolder::delete);
                      open.remove(this);
                    });
      }
      return ended;
    }

    private AccountStreams streams(String account) {
      return host.streams(account);
    }

    @Override
    public StreamConfig succeeding(String account, StreamConfig config) {
      return host.succeeding(account, config);
    }

    @Override
    public Archiving archiving() {
      return host.archiving();
    }

    @Override
    public Optional<JetStreamAccount> served(String account) {
      return Optional.of(stored(account));
    }

    @Override
    public JetStreamAccount stored(String account) {
      AccountStreams streams = streams(account).as(StreamLifecycle.Access.CLIENT);
      return new JetStreamAccount(
          streams, new ConsumerRequests(streams, consumers), AccountLimits.NONE);
    }

    @Override
    public ClientSession open(SessionSpec spec) {
      throw new UnsupportedOperationException("a sandbox has no connections");
    }

    @Override
    public InternalClient internal(String account, String name) {
      return client.newPeer();
    }

    @Override
    public InternalClient onBehalf(String account, String name) {
      return client.newPeer();
    }

    @Override
    public Pause pause() {
      return context.sessions().pause();
    }
  }
}
