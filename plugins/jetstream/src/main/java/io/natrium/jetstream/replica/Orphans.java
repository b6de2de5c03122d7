package io.natrium.jetstream.replica;

import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.Ranges;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.ArchiveRecord;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.Record;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.shared.raft.MemberState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the streams of a shard into {@linkplain OrphanConfig orphans} and back. Owner: the shard.
 */
public record Orphans(Shard shard) {

  private static final Logger LOG = LoggerFactory.getLogger(Orphans.class);

  /**
   * Stops serving a stream at once, ends its group, and frees its name. All of it is one batch, or
   * a crash could leave a replica that passes for a stream of its own.
   */
  public CompletionStage<?> setAside(Stream stream) {
    requireAlive(stream);
    Optional<String> divergence =
        Optional.ofNullable(stream.replica())
            .map(replica -> replica.group().handle().status())
            .filter(status -> status.state() == MemberState.DIVERGED)
            .map(GroupStatus::reason);
    stream.lifecycle().offline(OrphanConfig.REASON);
    shard.table().announce(stream);
    CompletionStage<Void> ungrouped =
        stream.replica() == null
            ? CompletableFuture.completedStage(null)
            : shard.replicas().log().dissolve(stream.replica().group());
    if (divergence.isPresent()) {
      disownArchive(stream);
    }
    return rename(stream, OrphanConfig.of(stored(stream), shard.clock().date(), divergence))
        .runAfterBoth(
            ungrouped,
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
    requireOrphan(orphan);
    return rename(orphan, OrphanConfig.reinstated(stored(orphan)));
  }

  /**
   * Serves an orphan under another name. Its push consumers would deliver to the subscribers of the
   * stream that it came from, so they are deleted.
   */
  public CompletionStage<?> reinstate(Stream orphan, StreamConfig renamed) {
    requireOrphan(orphan);
    String unsupported = OrphanConfig.reinstated(stored(orphan)).reason();
    ErrorCode.STREAM_OFFLINE_REASON.when(!unsupported.isEmpty(), unsupported);
    shard.table().consumers().deletePushConsumers(orphan.number(), shard.now());
    disownArchive(orphan);
    return rename(orphan, new StoredConfig<>(renamed, null));
  }

  /** The record of a new name would create a deleted stream again. */
  private static void requireAlive(Stream stream) {
    ErrorCode.STREAM_NOT_FOUND.when(stream.lifecycle().isEnding());
  }

  private static void requireOrphan(Stream stream) {
    requireAlive(stream);
    ErrorCode.STREAM_NOT_FOUND.when(!OrphanConfig.isOrphan(stream.name()));
  }

  /** The stream that lives on needs the same objects, so this copy must never delete one. */
  private void disownArchive(Stream stream) {
    Lineage lineage = stream.messages().catalog().lineage();
    if (lineage.exists()) {
      shard.replicas().journal().add(ArchiveRecord.lineage(stream.number(), 0, lineage.disowned()));
    }
  }

  private static StoredConfig<StreamConfig> stored(Stream stream) {
    return StreamState.read(stream.applied().state(new Record())).stored();
  }

  private CompletionStage<Long> rename(Stream stream, StoredConfig<StreamConfig> renamed) {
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
        .replicas()
        .journal()
        .add(
            state.write(new Record(), stream.number(), shard.table().ticket(applied), shard.now()));
    return applied;
  }
}
