package io.natrium.jetstream.config;

import java.util.Map;
import java.util.Optional;

/**
 * What an account may use of JetStream; -1 sets no limit. Where there are tiers, the limits are
 * those of streams with one replica; {@link #tier} gives the others.
 *
 * @param maxMemory bytes of its streams in memory
 * @param maxStorage bytes of its streams in files
 * @param maxStreams number of streams
 * @param maxConsumers consumers of a stream
 * @param maxAckPending most messages of a consumer without an acknowledgement
 * @param memoryMaxStreamBytes most {@code max_bytes} of a stream in memory
 * @param storageMaxStreamBytes most {@code max_bytes} of a stream in files
 * @param maxBytesRequired whether streams need {@code max_bytes}
 * @param tiers limits by the number of replicas: {@code R1} and so on; empty if that is all the
 *     same
 */
public record AccountLimits(
    long maxMemory,
    long maxStorage,
    int maxStreams,
    int maxConsumers,
    int maxAckPending,
    long memoryMaxStreamBytes,
    long storageMaxStreamBytes,
    boolean maxBytesRequired,
    Map<String, AccountLimits> tiers) {

  /** No limits. */
  public static final AccountLimits NONE = new AccountLimits(-1, -1, -1, -1, -1, -1, -1, false);

  /** What is shown as the limits of an account that has tiers instead. */
  public static final AccountLimits UNSET = new AccountLimits(0, 0, 0, 0, 0, 0, 0, false);

  private static final String WITHOUT_REPLICAS = "R1";

  public AccountLimits {
    tiers = Map.copyOf(tiers);
  }

  /** Limits without tiers. */
  public AccountLimits(
      long maxMemory,
      long maxStorage,
      int maxStreams,
      int maxConsumers,
      int maxAckPending,
      long memoryMaxStreamBytes,
      long storageMaxStreamBytes,
      boolean maxBytesRequired) {
    this(
        maxMemory,
        maxStorage,
        maxStreams,
        maxConsumers,
        maxAckPending,
        memoryMaxStreamBytes,
        storageMaxStreamBytes,
        maxBytesRequired,
        Map.of());
  }

  /** Limits with tiers, of which there is at least one. */
  public static AccountLimits tiered(Map<String, AccountLimits> tiers) {
    AccountLimits own = tiers.getOrDefault(WITHOUT_REPLICAS, NONE);
    return new AccountLimits(
        own.maxMemory,
        own.maxStorage,
        own.maxStreams,
        own.maxConsumers,
        own.maxAckPending,
        own.memoryMaxStreamBytes,
        own.storageMaxStreamBytes,
        own.maxBytesRequired,
        tiers);
  }

  /** The limits for streams with a number of replicas; empty if the account may have none. */
  public Optional<AccountLimits> tier(int replicas) {
    return tiers.isEmpty() ? Optional.of(this) : Optional.ofNullable(tiers.get(tierName(replicas)));
  }

  public static String tierName(int replicas) {
    return "R" + replicas;
  }

  /** Bytes that a stream reserves in the account. Without tiers each replica counts. */
  long reservation(StreamConfig stream) {
    int copies = tiers.isEmpty() ? stream.numReplicas() : 1;
    return Math.min(Math.max(0, ArchivePolicy.reservedBytes(stream)), Long.MAX_VALUE / copies)
        * copies;
  }

  /** Bytes of the account's streams of a kind. */
  public long max(Storage storage) {
    return storage == Storage.MEMORY ? maxMemory : maxStorage;
  }

  /** Bytes of one stream of a kind. */
  long maxStreamBytes(Storage storage) {
    return storage == Storage.MEMORY ? memoryMaxStreamBytes : storageMaxStreamBytes;
  }
}
