package io.natrium.jetstream.host;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.peer.Environment;
import io.natrium.jetstream.replica.LocalReplicas;
import io.natrium.jetstream.replica.Orphans;
import io.natrium.jetstream.replica.RangeChecksums;
import io.natrium.jetstream.replica.RangeReader;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.shard.ShardReplicas;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.LocalPeer;
import io.natrium.shared.raft.PeerExchange;
import io.natrium.shared.raft.StateMachine;
import io.natrium.spi.Registration;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.transport.Listener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Brings requests about replicas to their shards. Thread: any. */
final class HostedReplicas implements Replicas {

  private final ReplicaHost streams;
  private final PeerExchange exchange;
  private final Listener listener;
  private final boolean isLeaving;
  private volatile boolean isRestored;

  HostedReplicas(ReplicaHost streams, LocalPeer peer, Listener listener) {
    this(streams, peer, listener, false);
  }

  /** Makes replicas for a server that has left its cluster. Their groups never run. */
  static HostedReplicas leaving(ReplicaHost streams, LocalPeer peer) {
    return new HostedReplicas(streams, peer, (account, stream, status) -> {}, true);
  }

  private HostedReplicas(
      ReplicaHost streams, LocalPeer peer, Listener listener, boolean isLeaving) {
    this.streams = streams;
    Environment environment = streams.environment();
    long started = environment.now();
    this.isLeaving = isLeaving;
    this.listener = listener;
    exchange = new PeerExchange(peer, () -> environment.now() - started, environment.random());
  }

  /**
   * Says whether the shards that are opened next belong to a backup that starts for the first time.
   */
  void restoredFromBackup(boolean isBackup) {
    isRestored = isBackup;
  }

  /** Makes the replicas of a shard that is being opened. */
  ShardReplicas of(Shard shard, RecordLog journal, GroupHost.Limits limits) {
    GroupHost host =
        new GroupHost(exchange, shard, streams.environment().random(), limits, shard.memory());
    host.uncleanElections(streams.uncleanElections());
    if (isRestored) {
      host.restoredFromBackup();
    }
    ShardReplicas replicas = new LocalReplicas(shard, journal, host, listener);
    if (isLeaving) {
      replicas.log().leaveCluster();
    }
    return replicas;
  }

  private static <T> CompletionStage<T> on(
      Shard shard, Function<ShardReplicas, CompletionStage<T>> call) {
    return StreamPlace.call(shard, shard, () -> call.apply(shard.replicas()));
  }

  @Override
  public boolean hasMeta() {
    return streams.metaShard().replicas().log().hasMeta();
  }

  @Override
  public CompletionStage<ConsensusGroup> openMeta(GroupSpec spec, StateMachine machine) {
    return on(streams.metaShard(), replicas -> replicas.log().openMeta(spec, machine));
  }

  @Override
  public CompletionStage<Void> deleteMeta() {
    return on(streams.metaShard(), replicas -> replicas.log().deleteMeta());
  }

  @Override
  public CompletionStage<Void> create(String account, StreamConfig config, long created) {
    StreamState state = StreamState.of(account, created, config);
    return on(shard(account, config), replicas -> stream(replicas, state, null)).thenRun(() -> {});
  }

  @Override
  public CompletionStage<ConsensusGroup> open(
      String account, StreamConfig config, long created, GroupSpec spec) {
    StreamState state = StreamState.of(account, created, config);
    return on(
        shard(account, config),
        replicas ->
            stream(replicas, state, spec).thenCompose(stream -> replicas.group(stream, spec)));
  }

  /** An orphan that was adopted under another name is not on the shard that its name chooses. */
  private Shard shard(String account, StreamConfig config) {
    return streams
        .local(account)
        .shardOf(config.name())
        .orElseGet(() -> streams.shard(account, config));
  }

  private CompletionStage<Stream> stream(
      ShardReplicas replicas, StreamState state, GroupSpec spec) {
    Optional<Stream> known = streams.local(state.account()).find(state.config().name());
    if (known.isEmpty()) {
      return replicas.create(state, spec);
    }
    if (known.get().created() != state.created()) {
      throw ErrorCode.STREAM_NAME_IN_USE.exception();
    }
    return CompletableFuture.completedStage(known.get());
  }

  @Override
  public Optional<Local> find(String account, String name) {
    return streams
        .local(account)
        .find(name)
        .map(
            stream ->
                new Local(
                    account,
                    name,
                    stream.created(),
                    Optional.ofNullable(stream.replica())
                        .map(replica -> replica.group().handle())));
  }

  @Override
  public List<Local> all() {
    List<Local> all = new ArrayList<>();
    for (String account : streams.accounts()) {
      streams.local(account).names().forEach(name -> find(account, name).ifPresent(all::add));
    }
    all.removeIf(each -> OrphanConfig.isOrphan(each.stream()));
    return all;
  }

  @Override
  public CompletionStage<List<Orphan>> orphans() {
    CompletionStage<List<Orphan>> all = CompletableFuture.completedStage(List.of());
    for (String account : streams.accounts()) {
      for (String name : streams.local(account).names()) {
        if (OrphanConfig.isOrphan(name)) {
          all =
              all.thenCombine(
                  with(account, name, (shard, stream) -> describe(stream)), HostedReplicas::plus);
        }
      }
    }
    return all;
  }

  private static CompletionStage<Orphan> describe(Stream stream) {
    StreamMessages messages = stream.messages();
    return CompletableFuture.completedStage(
        new Orphan(
            stream.account(),
            stream.name(),
            stream.created(),
            messages.count(),
            messages.bytes(),
            messages.lastSequence()));
  }

  private static List<Orphan> plus(List<Orphan> some, Orphan another) {
    List<Orphan> all = new ArrayList<>(some);
    all.add(another);
    return all;
  }

  @Override
  public CompletionStage<RangeChecksums> checksums(
      String account, String name, long from, long to) {
    return with(account, name, (shard, stream) -> RangeReader.read(stream, from, to));
  }

  @Override
  public CompletionStage<Void> outvote(
      String account, String name, OptionalLong replica, String reason) {
    return with(
        account,
        name,
        (shard, stream) -> {
          ErrorCode.STREAM_NOT_FOUND.when(
              stream.number() != replica.orElse(stream.number()) || stream.replica() == null);
          stream.replica().group().diverged(reason);
          return CompletableFuture.completedStage(null);
        });
  }

  @Override
  public CompletionStage<?> delete(String account, String name) {
    return with(account, name, Shard::delete);
  }

  @Override
  public CompletionStage<Boolean> hasHeapForCopy(String account, String name, long bytes) {
    HeapBudget heap = streams.local(account).bytes().heap();
    return with(
        account,
        name,
        (shard, stream) -> {
          Storage kind = stream.config().storage();
          long growth = kind == Storage.MEMORY ? Math.max(0, bytes - stream.localBytes()) : 0;
          long needed = stream.messages().memory() + stream.ids().window().memory() + growth;
          return CompletableFuture.completedStage(heap.admitsCopy(kind, needed));
        });
  }

  @Override
  public CompletionStage<?> setAside(String account, String name) {
    return with(
        account, name, (shard, stream) -> new Orphans(shard).setAside(stream).thenRun(() -> {}));
  }

  @Override
  public CompletionStage<?> reinstate(String account, String orphan) {
    ErrorCode.STREAM_NAME_IN_USE.when(find(account, OrphanConfig.formerName(orphan)).isPresent());
    return with(
        account, orphan, (shard, stream) -> new Orphans(shard).reinstate(stream).thenRun(() -> {}));
  }

  @Override
  public CompletionStage<?> reinstate(String account, String orphan, StreamConfig renamed) {
    ErrorCode.STREAM_NAME_IN_USE.when(find(account, renamed.name()).isPresent());
    return with(
        account,
        orphan,
        (shard, stream) -> new Orphans(shard).reinstate(stream, renamed).thenRun(() -> {}));
  }

  private <T> CompletionStage<T> with(
      String account, String name, BiFunction<Shard, Stream, CompletionStage<T>> call) {
    return streams.local(account).onShard(name, call);
  }

  @Override
  public Registration carryIn(String account, InternalClient client) {
    return exchange.carryIn(account, client);
  }

  @Override
  public void pausedPeer(String peer) {
    exchange.pausedPeer(peer);
  }
}
