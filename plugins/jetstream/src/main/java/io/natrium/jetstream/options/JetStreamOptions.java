package io.natrium.jetstream.options;

import io.natrium.jetstream.config.ServerLimits;
import io.natrium.jetstream.declared.DeclaredStream;
import io.natrium.shared.log.encryption.Encryption;
import java.time.Duration;
import java.util.List;

/**
 * The block {@code jetstream}. Immutable.
 *
 * @param enabled whether the server has JetStream
 * @param storeDir directory of streams in files, empty for the server's {@code store_dir}
 * @param foreignStore what to do with streams of nats-server in that directory
 * @param journal kind of journal for streams in files, empty for the default
 * @param fileShards how many shards take new streams in files, 0 for what suits the store and the
 *     machine
 * @param syncInterval how long acknowledged messages may wait until they are on stable storage,
 *     zero for not at all
 * @param scrubInterval the time within which the whole store is read to find damage, zero for never
 * @param encryption of streams in files
 * @param tarBackups whether backups have the format of nats-server 2.14
 * @param domain JetStream domain, empty for none
 * @param strict whether unknown fields of requests are errors
 * @param waitsForInConfig whether the metadata of a consumer says what it waits for
 * @param requestQueueLimit requests to the API that may wait
 * @param infoQueueLimit requests for information that may wait
 * @param maxBufferedMsgs messages that may wait for a stream, 0 for the default
 * @param maxBufferedSize bytes that may wait for a stream, 0 for the default
 * @param limits limits for all accounts; -1 bytes of memory or storage for what the machine has
 * @param cluster how the server works together with others
 * @param declared the streams to create if they are missing
 */
public record JetStreamOptions(
    boolean enabled,
    String storeDir,
    ForeignStorePolicy foreignStore,
    String journal,
    int fileShards,
    Duration syncInterval,
    Duration scrubInterval,
    Encryption encryption,
    boolean tarBackups,
    String domain,
    boolean strict,
    boolean waitsForInConfig,
    int requestQueueLimit,
    int infoQueueLimit,
    int maxBufferedMsgs,
    long maxBufferedSize,
    ServerLimits limits,
    ClusterSettings cluster,
    List<DeclaredStream> declared) {

  /** With more, the segments of their write-ahead logs would be too small. */
  public static final int MAX_FILE_SHARDS = 8;

  /** A server whose configuration says nothing. */
  public static final JetStreamOptions DISABLED = of(false);

  /** JetStream as it is where the configuration only switches it on. */
  public static final JetStreamOptions ENABLED = of(true);

  private static JetStreamOptions of(boolean enabled) {
    return new JetStreamOptions(
        enabled,
        "",
        ForeignStorePolicy.REFUSE,
        "",
        0,
        Duration.ZERO,
        Duration.ofDays(1),
        Encryption.NONE,
        false,
        "",
        true,
        false,
        10_000,
        10_000,
        0,
        0,
        ServerLimits.DEFAULT,
        ClusterSettings.NONE,
        List.of());
  }

  JetStreamOptions with(ServerLimits changed) {
    return new JetStreamOptions(
        enabled,
        storeDir,
        foreignStore,
        journal,
        fileShards,
        syncInterval,
        scrubInterval,
        encryption,
        tarBackups,
        domain,
        strict,
        waitsForInConfig,
        requestQueueLimit,
        infoQueueLimit,
        maxBufferedMsgs,
        maxBufferedSize,
        changed,
        cluster,
        declared);
  }
}
