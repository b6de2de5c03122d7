package io.natrium.jetstream.replica;

import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.shared.raft.StateMachine;
import io.natrium.spi.Registration;
import io.natrium.spi.session.InternalClient;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * The members of Raft groups on this server (JSC-*). Replicas of streams start by themselves from
 * the store. {@link AccountStreams#delete} deletes this server's replica, and the stream's archive.
 * Thread: any; the stages complete on the thread of a shard.
 */
public interface Replicas {

  /** Learns what happens in the groups of streams. Thread: a shard; must not block. */
  @FunctionalInterface
  interface Listener {

    /** The leader or the members have changed, or this replica has caught up. */
    void changed(String account, String stream, GroupStatus status);
  }

  /**
   * A stream on this server.
   *
   * @param created ns since 1970
   * @param group empty if the stream is not replicated
   */
  record Local(String account, String stream, long created, Optional<ConsensusGroup> group) {}

  /** Whether the store has a member of the meta group. */
  boolean hasMeta();

  /** Starts the member of the meta group. The machine first gets what the store has. Idempotent. */
  CompletionStage<ConsensusGroup> openMeta(GroupSpec spec, StateMachine machine);

  /** Stops the member of the meta group and deletes its state. */
  CompletionStage<Void> deleteMeta();

  /**
   * Creates a stream without a group, unless the account has a stream of that name here.
   *
   * @param created ns since 1970
   */
  CompletionStage<Void> create(String account, StreamConfig config, long created);

  /**
   * Creates a replica of a stream, or returns the one there is. A stream without a group keeps its
   * messages and consumers; it must be the only founder.
   *
   * @param config the same on all founders
   * @param created ns since 1970
   * @return completes when the replica is stored; the group may have no leader yet
   */
  CompletionStage<ConsensusGroup> open(
      String account, StreamConfig config, long created, GroupSpec spec);

  /** See {@link io.natrium.shared.raft.PeerExchange#pausedPeer}. */
  void pausedPeer(String peer);

  /** A stream, if this server has it. */
  Optional<Local> find(String account, String stream);

  /** All streams of this server, without the orphans. */
  List<Local> all();

  /**
   * A replica that this server keeps and does not serve.
   *
   * @param name its former name, a slash and a number
   * @param created ns since 1970
   */
  record Orphan(
      String account, String name, long created, long messages, long bytes, long lastSequence) {}

  CompletionStage<List<Orphan>> orphans();

  /** See {@link RangeReader#read}. */
  CompletionStage<RangeChecksums> checksums(String account, String stream, long from, long to);

  /**
   * Stops a replica that differs from the majority.
   *
   * @param replica see {@link RangeChecksums#replica}; empty for the one there is
   */
  CompletionStage<Void> outvote(String account, String stream, OptionalLong replica, String reason);

  /** Deletes this server's replica of a stream that lives on elsewhere. */
  CompletionStage<?> delete(String account, String stream);

  /** Whether the heap has room for a second replica of a stream, with so many bytes of messages. */
  CompletionStage<Boolean> hasHeapForCopy(String account, String stream, long bytes);

  /** Stops serving a stream, and keeps its messages and consumers as an orphan. */
  CompletionStage<?> setAside(String account, String stream);

  /** Serves an orphan under its former name again, with one replica. */
  CompletionStage<?> reinstate(String account, String orphan);

  /** Serves an orphan as a stream of another name; see {@link OrphanConfig#renamed}. */
  CompletionStage<?> reinstate(String account, String orphan, StreamConfig renamed);

  /**
   * Lets the groups of an account replicate in that account (ACC-23).
   *
   * @param client of the account; it ends with the registration
   */
  Registration carryIn(String account, InternalClient client);
}
