package io.natrium.spi.store;

import io.natrium.spi.Stable;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A store that streams can name in {@code natrium.archive}, with the operator's terms. Immutable.
 *
 * @param accounts who may upload, with the max bytes of each, or -1 for any; {@code *} stands for
 *     each account that is not named
 * @param chunkSize bytes of messages that fill an object
 * @param uploadDelay how long messages that are due may wait for an object to fill, and changes for
 *     a manifest
 * @param sweepInterval the time between two searches of a stream for orphaned and missing objects
 * @param deleteAfter how long an object stays once no stream needs it; since 1.1
 */
@Stable
public record Archive(
    ArchiveStore store,
    Map<String, Long> accounts,
    int chunkSize,
    Duration uploadDelay,
    Duration sweepInterval,
    Duration deleteAfter) {

  /** The default of {@link #deleteAfter}. */
  public static final Duration DELETE_AFTER = Duration.ofHours(24);

  /** Copies the accounts. */
  public Archive {
    accounts = Map.copyOf(accounts);
  }

  /** Makes an archive with {@link #DELETE_AFTER}. */
  public Archive(
      ArchiveStore store,
      Map<String, Long> accounts,
      int chunkSize,
      Duration uploadDelay,
      Duration sweepInterval) {
    this(store, accounts, chunkSize, uploadDelay, sweepInterval, DELETE_AFTER);
  }

  /** The max bytes of an account, -1 for any; empty if it may not upload. */
  public OptionalLong maxBytes(String account) {
    Long max = accounts.getOrDefault(account, accounts.get("*"));
    return max == null ? OptionalLong.empty() : OptionalLong.of(max);
  }
}
