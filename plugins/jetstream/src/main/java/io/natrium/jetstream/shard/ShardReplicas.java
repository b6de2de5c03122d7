package io.natrium.jetstream.shard;

import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupSpec;
import io.natrium.shared.raft.ReplicatedLog;
import java.util.concurrent.CompletionStage;

/** The replicas in front of a shard's log. Owner: the shard. */
public interface ShardReplicas {

  ReplicatedLog log();

  /** The log behind the groups, for records that follow the end of a group in the same batch. */
  RecordLog journal();

  /** A stream was made from its first record and is not subscribed yet. */
  void added(Stream stream);

  /**
   * Creates a stream, unless that is under way.
   *
   * @param spec null for a stream without a group
   */
  CompletionStage<Stream> create(StreamState state, GroupSpec spec);

  /** The group of a stream. A stream without one gets one, and keeps what it has. */
  CompletionStage<ConsensusGroup> group(Stream stream, GroupSpec spec);
}
