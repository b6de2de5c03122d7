package io.natrium.jetstream.replica;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.Ranges;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.Record;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the streams of a shard into {@linkplain OrphanConfig orphans} and back. Owner: the shard.
 */
public record Orphans(Shard shard) {

  private static final Logger LOG = LoggerFactory.getLogger(Orphans.class);

  /** Stops serving a stream at once, ends its group, and frees its name. */
  public CompletionStage<?> setAside(Stream stream) {
    stream.lifecycle().offline(OrphanConfig.REASON);
    shard.table().announce(stream);
    CompletionStage<Void> ungrouped =
        stream.replica() == null
            ? CompletableFuture.completedStage(null)
            : shard.replicas().log().dissolve(stream.replica().group());
    return ungrouped
        .thenComposeAsync(
            done -> rename(stream, OrphanConfig.of(stored(stream), shard.clock().date())), shard)
        .thenRun(
            () ->
                LOG.warn(
                    "Stream '{} > {}' is an orphan with {} messages. {}",
                    stream.account(),
                    stream.name(),
                    stream.messages().count(),
                    OrphanConfig.REMEDY));
  }

  /** Serves an orphan under its former name again, which must be free. */
  public CompletionStage<?> reinstate(Stream orphan) {
    return rename(orphan, OrphanConfig.reinstated(stored(orphan)));
  }

  private static StoredConfig<StreamConfig> stored(Stream stream) {
    return StreamState.read(stream.applied().state(new Record())).stored();
  }

  private CompletionStage<Long> rename(Stream stream, StoredConfig<StreamConfig> renamed) {
    ErrorCode.STREAM_NOT_FOUND.when(
        stream.lifecycle().isEnding()); // the record would create it again
    CompletableFuture<Long> applied = new CompletableFuture<>();
    byte[] none = {};
    StreamState state =
        new StreamState(
            stream.account(),
            stream.created(),
            renamed,
            0,
            0,
            0,
            0,
            none,
            none,
            none,
            none,
            new Ranges(),
            none,
            none);
    stream.writeSettled(shard.now());
    shard
        .log()
        .add(
            state.write(new Record(), stream.number(), shard.table().ticket(applied), shard.now()));
    return applied;
  }
}
