package io.natrium.jetstream.host;

import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.ingest.OpenBatches;
import io.natrium.jetstream.ingest.SchemaService;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.shard.Overload;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.shard.ShardReplicas;
import io.natrium.jetstream.shard.ShardSetting;
import io.natrium.jetstream.shard.ShardSources;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.jetstream.time.ClockSteps;
import io.natrium.jetstream.time.ShardClock;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.memory.MemoryLog;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.InternalClient;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Connects new shards with what all shards of a server have in common. Thread: any.
 *
 * @param accounts gives the streams of an account
 * @param consumers makes the consumers of a shard
 * @param sources makes what copies other streams into those of a shard
 */
@NullMarked
record ShardSettings(
    Supplier<JetStreamOptions> options,
    MemoryBudget memory,
    AccountClients clients,
    Function<String, LocalStreams> accounts,
    OpenBatches batches,
    SchemaService schemas,
    Archiving archiving,
    Function<Shard, ShardConsumers> consumers,
    Function<Shard, ShardSources> sources,
    ClockSteps clockSteps,
    Overload overload,
    Reload reload) {

  /** The log of a file shard. It learns of the shard's streams on the shard's thread. */
  interface FileLog {

    RecordLog open(Executor owner) throws IOException;

    long segmentSize();

    /** A stream is there; may be told again. */
    void added(Stream stream);

    void removed(Stream stream);
  }

  /** The setting of a memory shard; without replicas unless the server is in a cluster. */
  ShardSetting ofMemory(MemoryLog log, @Nullable HostedReplicas replicas) {
    return new Common(replicas, Shard.MEMORY_SHARDS) {
      @Override
      public RecordLog open(Executor owner) {
        log.stepOn(owner);
        return log;
      }
    };
  }

  /** The setting of one of so many file shards that share the heap. */
  ShardSetting ofFiles(FileLog log, @Nullable HostedReplicas replicas, int sharing) {
    return new Common(replicas, sharing) {
      @Override
      public RecordLog open(Executor owner) throws IOException {
        return log.open(owner);
      }

      @Override
      public int fileShards() {
        return sharing;
      }

      @Override
      public long segmentSize() {
        return log.segmentSize();
      }

      @Override
      public StreamTable.Listener listener(Shard shard) {
        return new Reporting(archiving.listener(shard, super.listener(shard)), log);
      }
    };
  }

  private abstract class Common implements ShardSetting {

    private final @Nullable HostedReplicas replicas;
    private final int groupHosts;

    Common(@Nullable HostedReplicas replicas, int groupHosts) {
      this.replicas = replicas;
      this.groupHosts = groupHosts;
    }

    @Override
    public MemoryBudget memory() {
      return memory;
    }

    @Override
    public Overload overload() {
      return overload;
    }

    @Override
    public ShardClock clock() {
      return clockSteps.newClock();
    }

    @Override
    public void recovered(Shard shard) {
      reload.recovered(shard);
    }

    @Override
    public InternalClient client(String account) {
      return clients.open(account);
    }

    @Override
    public ShardConsumers consumers(Shard shard) {
      return consumers.apply(shard);
    }

    @Override
    public @Nullable ShardReplicas replicas(Shard shard, RecordLog journal) {
      return replicas == null
          ? null
          : replicas.of(shard, journal, options.get().cluster().limits(groupHosts, memory.total()));
    }

    @Override
    public ShardSources sources(Shard shard) {
      return sources.apply(shard);
    }

    @Override
    public StreamTable.Listener listener(Shard shard) {
      return new Subscriptions(shard, accounts, options, batches, schemas);
    }
  }

  /** Tells the log of a stream before other threads can find it, or miss it. */
  private record Reporting(StreamTable.Listener next, FileLog log) implements StreamTable.Listener {

    @Override
    public Stream make(long number, StreamState state) {
      return next.make(number, state);
    }

    @Override
    public void changed(Stream stream) {
      log.added(stream);
      next.changed(stream);
    }

    @Override
    public void removed(Stream stream) {
      log.removed(stream);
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
