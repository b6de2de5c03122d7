package io.natrium.jetstream.shard;

import io.natrium.jetstream.index.IndexCache;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.jetstream.time.ShardClock;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Backpressure;
import io.natrium.spi.session.InternalClient;
import java.io.IOException;
import java.util.concurrent.Executor;

/** How a shard works. */
public interface ShardSetting {

  /**
   * Opens the log. May block.
   *
   * @param owner runs tasks on the thread of the shard
   */
  RecordLog open(Executor owner) throws IOException;

  /** Opens a client inside the server for an account, which may come later. */
  InternalClient client(String account);

  /** The heap of the server. */
  MemoryBudget memory();

  /** Makes what has the consumers. */
  ShardConsumers consumers(Shard shard);

  /** Makes what copies other streams into those of the shard. */
  default ShardSources sources(Shard shard) {
    return ShardSources.NONE;
  }

  /** Makes what learns of streams that come and go. */
  StreamTable.Listener listener(Shard shard);

  /** Makes the replicas in front of the log; null if the server is in no cluster. */
  default ShardReplicas replicas(Shard shard, RecordLog journal) {
    return null;
  }

  /** How many file shards share the heap with this one, itself included; 1 in memory. */
  default int fileShards() {
    return 1;
  }

  /** Bytes of a segment of its log; unlimited in memory. */
  default long segmentSize() {
    return Long.MAX_VALUE;
  }

  /** Makes the limit for the index entries of sealed messages. */
  default IndexCache indexCache() {
    return IndexCache.forHeap(memory().total(), fileShards());
  }

  /** The log has given its streams, which do not run yet. */
  default void recovered(Shard shard) {}

  /** What a full inbox does with its publishers and their messages. */
  default Overload overload() {
    return new Overload(Backpressure.NONE, new StreamDrops());
  }

  default ShardClock clock() {
    return new ShardClock();
  }
}
