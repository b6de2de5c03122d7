package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.BatchLimits;
import io.natrium.jetstream.ingest.OpenBatches;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.stream.FakeClient;
import io.natrium.jetstream.stream.NoConsumers;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.InternalClient;

/** A shard with streams of the account A, without limits and consumers. */
abstract class BareSetting implements ShardSetting, StreamTable.Listener {
  private final StorageUsage usage =
      new StorageUsage(MemoryBudget.of(1 << 30), (kind, copies) -> -1);
  private Shard shard;

  /** A stream is there, or has another configuration. */
  abstract void found(Shard in, Stream stream);

  @Override
  public MemoryBudget memory() {
    return MemoryBudget.of(1 << 30);
  }

  @Override
  public InternalClient client(String account) {
    return new FakeClient().client();
  }

  @Override
  public ShardConsumers consumers(Shard of) {
    return new NoConsumers();
  }

  @Override
  public StreamTable.Listener listener(Shard of) {
    shard = of;
    return this;
  }

  @Override
  public Stream make(long number, StreamState state) {
    OpenBatches batches = new OpenBatches(() -> BatchLimits.DEFAULT, memory());
    return new Stream(
        number, state, shard.log(), usage, batches, "", shard.clock(), shard.buffers());
  }

  @Override
  public void changed(Stream stream) {
    stream.outbox(shard.outbox("A"));
    found(shard, stream);
  }

  @Override
  public void alarm(Stream stream, long time) {
    shard.alarm(stream, time);
  }
}
