package io.natrium.jetstream.replica;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.shard.ShardReplicas;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.Group;
import io.natrium.shared.raft.GroupHost;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.ReplicatedLog;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Creates the replicas of a shard, and joins each stream with its group. Owner: the shard. */
public final class LocalReplicas implements ShardReplicas {

  private record Name(String account, String stream) {}

  private final Shard shard;
  private final GroupHost host;
  private final ReplicatedLog log;
  private final RecordLog journal;
  private final Replicas.Listener listener;

  /** Streams whose first record is in flight. */
  private final Map<Name, CompletableFuture<Stream>> creating = new HashMap<>();

  /** The replicas of those streams by number; null until the group has asked for its state. */
  private final Map<Long, StreamReplica> expected = new HashMap<>();

  public LocalReplicas(Shard shard, RecordLog journal, GroupHost host, Replicas.Listener listener) {
    this.shard = shard;
    this.host = host;
    this.journal = journal;
    this.listener = listener;
    log = new ReplicatedLog(journal, host, this::replica);
  }

  @Override
  public ReplicatedLog log() {
    return log;
  }

  @Override
  public RecordLog journal() {
    return journal;
  }

  private StreamReplica replica(Group group) {
    StreamReplica replica = new StreamReplica(shard, group, listener, host.limits());
    Stream stream = shard.table().find(group.number());
    if (stream != null) {
      replica.attach(stream, shard.table().consumers().replicate(stream.number()));
      return replica;
    }
    expected.replace(group.number(), replica);
    return expected.get(group.number());
  }

  @Override
  public void added(Stream stream) {
    StreamReplica replica = expected.remove(stream.number());
    if (replica != null) {
      replica.attach(stream, shard.table().consumers().replicate(stream.number()));
    }
  }

  @Override
  public CompletionStage<Stream> create(StreamState state, GroupSpec spec) {
    Name name = new Name(state.account(), state.config().name());
    if (!creating.containsKey(name)) {
      CompletableFuture<Long> stored = new CompletableFuture<>();
      long number = shard.table().create(state, stored, shard.now());
      if (spec != null) {
        expected.put(number, null);
        log.open(number, spec, false);
      }
      creating.put(
          name,
          stored
              .whenComplete((done, failure) -> created(name, number))
              .thenApply(shard.table()::get));
    }
    return creating.get(name);
  }

  private void created(Name name, long number) {
    creating.remove(name);
    StreamReplica rejected = expected.remove(number);
    if (rejected != null) {
      log.remove(rejected.group());
    }
  }

  @Override
  public CompletionStage<ConsensusGroup> group(Stream stream, GroupSpec spec) {
    if (stream.lifecycle().isEnding()) {
      throw ErrorCode.STREAM_NOT_FOUND.exception();
    }
    if (stream.replica() == null) {
      ErrorCode.STREAM_OFFLINE_REASON.when(
          !stream.lifecycle().offlineReason().isEmpty(), stream.lifecycle().offlineReason());
      stream.writeSettled(shard.now());
      log.open(stream.number(), spec, true);
      stream.replica().adopt(spec.isFounder() && spec.peers().size() == 1);
    }
    Group group = stream.replica().group();
    return group.whenRunning().thenApply(running -> group.handle());
  }
}
