package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.ColdReads;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.shared.raft.GroupStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each stream of a file shard an {@link Archiver} while it leads. Owner: the shard. */
final class ShardArchivers implements StreamTable.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ShardArchivers.class);
  private static final long RESTART_MILLIS = 1_000;

  /** A leader that has come with a backup has said so in its log long before. */
  private static final long FOLLOWING_MILLIS = 1_000;

  private final Archiving server;
  private final Shard shard;
  private final StreamTable.Listener next;
  private final ColdReads reads;
  private final Map<Stream, Archiver> archivers = new HashMap<>();

  ShardArchivers(Archiving server, Shard shard, StreamTable.Listener next) {
    this.server = server;
    this.shard = shard;
    this.next = next;
    reads = new ColdReads(server.buckets(), shard, shard.fileShards(), shard.memory());
  }

  @Override
  public Stream make(long number, StreamState state) {
    Stream stream = next.make(number, state);
    stream.messages().catalog().connect(reads, stream.expiry()::wake);
    return stream;
  }

  @Override
  public void changed(Stream stream) {
    next.changed(stream);
    if (server.found(stream.messages().catalog().lineage())) {
      watchFollowing(stream, Optional.empty());
    }
    review(stream);
  }

  /**
   * A replica from a store backup is no copy once it has followed a leader of the running stream.
   */
  private void watchFollowing(Stream stream, Optional<GroupStatus> before) {
    Lineage lineage = stream.messages().catalog().lineage();
    if (server.isRecovered()
        && (!server.backup().holds(lineage) || shard.table().find(stream.number()) != stream)) {
      return;
    }
    Optional<GroupStatus> now =
        Optional.ofNullable(stream.replica())
            .map(replica -> replica.group().handle().status())
            .filter(
                status ->
                    server.isRecovered()
                        && !status.leader().isEmpty()
                        && !status.isLeader()
                        && !status.isCatchingUp());
    // A diverged replica has left the marker to a fresh one, which is from no backup.
    if (server.isRecovered() && OrphanConfig.divergence(stream.config()).isPresent()
        || before.isPresent()
            && now.isPresent()
            && now.get().term() == before.get().term()
            && now.get().applied() >= before.get().last()) {
      server
          .backup()
          .release(lineage)
          .exceptionally(
              failure -> {
                LOG.warn(
                    "Stream {} still counts as a copy: {}",
                    stream.name(),
                    Buckets.describe(failure));
                return null;
              });
    } else {
      server
          .buckets()
          .later(FOLLOWING_MILLIS, () -> shard.execute(() -> watchFollowing(stream, now)));
    }
  }

  private void review(Stream stream) {
    boolean usesArchive =
        stream.messages().catalog().lineage().exists()
            || ArchivePolicy.of(stream.config()).isPresent();
    if (!usesArchive || !stream.decides()) {
      end(stream);
      return;
    }
    Archiver archiver = archivers.get(stream);
    if (archiver == null) {
      archiver = new Archiver(server, shard, stream, () -> restart(stream));
      archivers.put(stream, archiver);
      server.working().add(archiver);
      archiver.start();
    }
    archiver.configure();
  }

  private void restart(Stream stream) {
    end(stream);
    Runnable again =
        () -> {
          if (shard.table().find(stream.number()) == stream) {
            review(stream);
          }
        };
    server.buckets().later(RESTART_MILLIS, () -> shard.execute(again));
  }

  private void end(Stream stream) {
    Archiver archiver = archivers.remove(stream);
    if (archiver != null) {
      archiver.end();
      server.working().remove(archiver);
    }
  }

  @Override
  public void removed(Stream stream) {
    end(stream);
    if (stream.lifecycle().isEnding()
        && stream.config().isRestoring()
        && stream.replica() == null) {
      // A start deletes half a restore without a request.
      server.dispose(shard, stream, Manifest.of(stream, List.of()), 0);
    }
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
