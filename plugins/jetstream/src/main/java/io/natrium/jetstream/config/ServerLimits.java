package io.natrium.jetstream.config;

import java.time.Duration;

/**
 * What the server allows all accounts together, and each stream and consumer; zero sets no limit.
 *
 * @param maxMemory bytes of streams in memory, -1 for any
 * @param maxStorage bytes of streams in files, -1 for any
 * @param duplicateWindow longest time for which message ids are remembered
 * @param maxAckPending most messages of a consumer without an acknowledgement
 * @param maxRequestBatch most messages that a pull request may ask for
 * @param defaultMaxConsumers most consumers of a stream, where neither stream nor account says
 * @param batches limits of batches that are published
 */
public record ServerLimits(
    long maxMemory,
    long maxStorage,
    Duration duplicateWindow,
    int maxAckPending,
    int maxRequestBatch,
    int defaultMaxConsumers,
    BatchLimits batches) {

  /** The limits of a server whose configuration sets none. */
  public static final ServerLimits DEFAULT =
      new ServerLimits(-1, -1, Duration.ZERO, 0, 0, 1_000, BatchLimits.DEFAULT);

  /** Bytes of the streams of a kind. */
  public long max(Storage storage) {
    return storage == Storage.MEMORY ? maxMemory : maxStorage;
  }

  /** These limits, with numbers of bytes where there are none. */
  public ServerLimits orElse(long memory, long storage) {
    return new ServerLimits(
        maxMemory < 0 ? memory : maxMemory,
        maxStorage < 0 ? storage : maxStorage,
        duplicateWindow,
        maxAckPending,
        maxRequestBatch,
        defaultMaxConsumers,
        batches);
  }
}
