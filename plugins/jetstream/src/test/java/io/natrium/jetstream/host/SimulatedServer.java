package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.ConsumerDirectory;
import io.natrium.jetstream.consumer.ConsumerRequests;
import io.natrium.jetstream.consumer.HostedConsumers;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.IndexCache;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.OpenBatches;
import io.natrium.jetstream.ingest.SchemaService;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.replica.LocalReplicas;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.shard.ShardReplicas;
import io.natrium.jetstream.shard.ShardSetting;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.jetstream.time.ShardClock;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.LocalPeer;
import io.natrium.shared.raft.PeerExchange;
import io.natrium.shared.raft.SimulatedWorkers;
import io.natrium.shared.raft.UncleanElection;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.InternalClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** One process of a server: a real shard with streams, consumers and groups, but no thread. */
final class SimulatedServer implements SimulatedWorld.Node, ShardSetting {

  static final String STREAM = "S";

  static final long EPOCH = 1_800_000_000 * SimulatedWorld.SECOND;

  final SimulatedStore store;
  final LocalStreams streams;
  final AccountConsumers consumers;
  final Archiving archiving;

  /** Null unless the meta group manages the replicas. */
  final SimulatedHost host;

  /** Whether this server may lead from a damaged replica. */
  boolean allowsUncleanElection = true;

  final List<UncleanElection> heldElections = new ArrayList<>();

  private final UncleanElection.Policy uncleanElections =
      new UncleanElection.Policy() {
        @Override
        public boolean isAllowed() {
          return allowsUncleanElection;
        }

        @Override
        public void held(UncleanElection election) {
          heldElections.add(election);
        }
      };

  private final SimulatedWorld world;
  private final String name;
  private final GroupHost.Limits limits;
  private final Replicas.Listener listener;
  final ConsumerDirectory directory = new ConsumerDirectory();
  private final Shard shard;

  private final Map<String, Long> steppedDown = new HashMap<>();
  private final List<Runnable> afterCrash = new ArrayList<>();
  private long alarm = Long.MAX_VALUE;
  private long pausedUntil;
  private boolean isUp = true;

  /** Starts a server whose replicas the test opens. */
  SimulatedServer(
      SimulatedWorld world,
      String name,
      SimulatedStore store,
      GroupHost.Limits limits,
      Replicas.Listener listener) {
    this(world, name, store, limits, listener, server -> null);
  }

  SimulatedServer(
      SimulatedWorld world,
      String name,
      SimulatedStore store,
      GroupHost.Limits limits,
      Replicas.Listener listener,
      Function<SimulatedServer, SimulatedHost> hosts) {
    this.world = world;
    this.name = name;
    this.store = store;
    this.limits = limits;
    this.listener = listener;
    shard =
        new Shard(
            this,
            false,
            task ->
                new Thread() {
                  @Override
                  public synchronized void start() {
                    // the simulation runs the rounds
                  }
                });
    StorageUsage usage = new StorageUsage(memory(), (kind, copies) -> -1);
    archiving =
        new Archiving(
            world.bucket.archives(this),
            new SimulatedWorkers(this::workForArchive, this::later),
            () -> JetStreamOptions.DISABLED,
            account -> usage,
            store.directory,
            world.random,
            new ShardClock(() -> EPOCH + world.now(), world::now));
    streams =
        new LocalStreams(
            "A",
            usage,
            config -> shard,
            archiving::delete,
            (millis, task) -> later(millis * SimulatedWorld.MILLISECOND, task));
    consumers = new ConsumerRequests(streams, directory);
    host = hosts.apply(this);
    try {
      recover();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (host != null) {
      host.start();
    }
    wakeIn(0);
  }

  /** The archives remove the marker of a backup, so they wait until the log has noted it. */
  private void recover() throws IOException {
    if (host != null && StoreBackup.isUnused(store.directory)) {
      host.replicas().restoredFromBackup(true);
      shard.open();
      shard.log().whenCheckpointed(archiving::recovered);
    } else {
      shard.open();
      archiving.recovered();
    }
  }

  @Override
  public String name() {
    return name;
  }

  Shard shard() {
    return shard;
  }

  @Override
  public boolean isUp() {
    return isUp;
  }

  /** Ends the process, and every other time the power too. */
  void crash() {
    crash(world.random.nextBoolean());
  }

  void crash(boolean losesPower) {
    isUp = false;
    world.disconnect(this);
    afterCrash.forEach(task -> world.after(0, task));
    afterCrash.clear();
    store.disk.beforeChange = () -> {};
    if (losesPower) {
      store.disk.cutPower(world.random);
    } else {
      store.disk.kill();
    }
  }

  /** Deletes a replica that has moved away, which ends its leadership if it has not noticed yet. */
  CompletionStage<Long> leave(String stream) {
    return streams.onShard(
        stream,
        (of, replica) -> {
          steppedDown.put(stream, world.now());
          return of.delete(replica);
        });
  }

  /** Whether its replica of a stream has been a follower since a time, a deletion aside. */
  boolean hasSteppedDown(String stream, long since) {
    return steppedDown.getOrDefault(stream, -1L) >= since;
  }

  void afterCrash(Runnable task) {
    afterCrash.add(task);
  }

  /** Runs a task of the control thread. Most are ticks, which leave the shard nothing to do. */
  void control(long delay, Runnable task) {
    world.after(
        delay,
        () -> {
          if (world.now() < pausedUntil) {
            control(pausedUntil - world.now(), task);
          } else if (isUp) {
            task.run();
            if (shard.delay() == 0) {
              wakeIn(0);
            }
          }
        });
  }

  /** A recovery blocks until a lost footer is decoded. */
  private void workForArchive(Runnable task) {
    if (store.probe.isRecovering()) {
      task.run();
    } else {
      store.work(this, store.loadTime, task);
    }
  }

  private void later(long delay, Runnable task) {
    world.after(delay, () -> run(task));
  }

  /** Waits for a new checkpoint; returns the bytes of its states. */
  int checkpointNow() {
    CompletableFuture<Integer> written = new CompletableFuture<>();
    run(() -> shard.log().whenCheckpointed(() -> written.complete(store.probe.checkpointBytes)));
    return world.await(written);
  }

  void pause(long time) {
    pausedUntil = Math.max(pausedUntil, world.now() + time);
  }

  @Override
  public void run(Runnable task) {
    if (world.now() < pausedUntil) {
      world.after(pausedUntil - world.now(), () -> run(task));
    } else if (isUp) {
      task.run();
      wakeIn(0);
    }
  }

  /** Has the shard deal with a request that was just made. */
  <T> CompletionStage<T> ask(CompletionStage<T> request) {
    wakeIn(0);
    return request;
  }

  private void wakeIn(long delay) {
    long time = Math.max(pausedUntil, world.now() + delay + 1000);
    if (time < alarm) {
      alarm = time;
      world.after(
          time - world.now(),
          () -> {
            if (alarm == time && isUp) {
              alarm = Long.MAX_VALUE;
              wakeIn(time < pausedUntil || shard.round(false) ? 0 : shard.delay());
            }
          });
    }
  }

  <T> CompletionStage<T> onShard(Function<ShardReplicas, CompletionStage<T>> call) {
    return ask(
        CompletableFuture.supplyAsync(() -> call.apply(shard.replicas()), shard)
            .thenCompose(Function.identity()));
  }

  /** Opens a replica. */
  CompletionStage<ConsensusGroup> open(StreamConfig config, long created, GroupSpec spec) {
    return onShard(
        replicas ->
            stream(config.name())
                .map(CompletableFuture::completedStage)
                .orElseGet(() -> replicas.create(StreamState.of("A", created, config), spec))
                .thenCompose(stream -> replicas.group(stream, spec)));
  }

  Optional<Stream> stream() {
    return stream(STREAM);
  }

  Optional<Stream> stream(String stream) {
    return streams.find(stream).filter(any -> isUp);
  }

  Optional<ConsensusGroup> group() {
    return stream().map(Stream::replica).map(replica -> replica.group().handle());
  }

  Map<Long, String> messages() {
    return messages(STREAM);
  }

  /** The payloads of {@code S}, which has no archive, without any time passing. */
  Map<Long, String> localMessages() {
    return messages(STREAM, sequence -> {});
  }

  /** The payloads of a stream by sequence. Time passes if an index or an archive has to be read. */
  Map<Long, String> messages(String stream) {
    StreamMessages messages = streams.find(stream).orElseThrow().messages();
    return messages(
        stream,
        sequence ->
            world.await(
                "a load",
                () ->
                    store.probe.inspect(
                        () ->
                            !messages.blocking().get(sequence, new MessageIndex.Entry())
                                || messages.reader().prefetch(sequence, Waiter.detached())
                                    != Lookup.PENDING)));
  }

  private Map<Long, String> messages(String stream, LongConsumer load) {
    Map<Long, String> all = new TreeMap<>();
    StreamMessages messages = streams.find(stream).orElseThrow().messages();
    Record record = new Record();
    for (long next = 1; next <= messages.lastSequence(); next++) {
      long sequence = next;
      load.accept(sequence);
      ReadResult read = store.probe.inspect(() -> messages.readBlocking(sequence, record));
      // The log reports a load that has failed in the last seconds once, to its next reader.
      if (read == ReadResult.FAILED) {
        read = store.probe.inspect(() -> messages.readBlocking(sequence, record));
      }
      if (read == ReadResult.FOUND) {
        all.put(sequence, new String(record.message().payload(), UTF_8));
      }
    }
    return all;
  }

  @Override
  public RecordLog open(Executor owner) throws IOException {
    return store.open(this, owner);
  }

  /** Keeps one new index and one that was needed again. */
  @Override
  public IndexCache indexCache() {
    return new IndexCache(1, 1);
  }

  @Override
  public MemoryBudget memory() {
    return MemoryBudget.of(1 << 30);
  }

  @Override
  public InternalClient client(String account) {
    return host == null ? world.client(this) : host.shardClient();
  }

  @Override
  public ShardConsumers consumers(Shard of) {
    return new HostedConsumers(of, account -> streams, directory, "", () -> false);
  }

  @Override
  public StreamTable.Listener listener(Shard of) {
    JetStreamOptions options = JetStreamOptions.DISABLED;
    return new Watching(
        archiving.listener(
            of,
            new Subscriptions(
                of,
                account -> streams,
                () -> options,
                new OpenBatches(options.limits()::batches, memory()),
                new SchemaService())),
        this);
  }

  @Override
  public ShardReplicas replicas(Shard of, RecordLog log) {
    if (host != null) {
      return host.replicas().of(of, log, limits);
    }
    long started = world.now();
    PeerExchange exchange =
        new PeerExchange(
            new LocalPeer(name, world.client(this), SimulatedWorld.FRAMES),
            () -> world.now() - started,
            world.random);
    GroupHost groups = new GroupHost(exchange, of, world.random, limits, MemoryBudget.of(1L << 40));
    groups.uncleanElections(uncleanElections);
    return new LocalReplicas(of, log, groups, listener);
  }

  @Override
  public ShardClock clock() {
    long skew = world.random.nextLong(SimulatedWorld.SECOND);
    return new ShardClock(() -> EPOCH + skew + store.clockAhead + world.now(), world::now);
  }

  private record Watching(StreamTable.Listener next, SimulatedServer server)
      implements StreamTable.Listener {
    @Override
    public Stream make(long number, StreamState state) {
      Stream stream = next.make(number, state);
      // The hashes of IDs are stored as varints, so file sizes depend on their seeds.
      Random random = server.world.random;
      stream.ids().window().clear(new DuplicateWindow.Seeds(random.nextLong(), random.nextLong()));
      return stream;
    }

    @Override
    public void changed(Stream stream) {
      if (stream.replica() != null && !stream.replica().leads() && !stream.lifecycle().isEnding()) {
        server.steppedDown.put(stream.name(), server.world.now());
      }
      next.changed(stream);
    }

    @Override
    public void removed(Stream stream) {
      next.removed(stream);
    }

    @Override
    public void rejected() {
      next.rejected();
    }

    @Override
    public void alarm(Stream stream, long time) {
      next.alarm(stream, time);
    }
  }
}
