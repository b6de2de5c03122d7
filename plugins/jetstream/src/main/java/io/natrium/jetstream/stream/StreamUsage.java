package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.ingest.StorageUsage;
import java.util.concurrent.atomic.AtomicLong;

/** The bytes that one stream counts in the usage of its account. Owner: the shard. */
final class StreamUsage {

  private final StorageUsage account;
  private final AtomicLong published = new AtomicLong();
  private long counted;

  /** The bytes beside those, which count only for the server; see {@link Standby#allowance}. */
  private long unbilled;

  private int tier;
  private boolean isBehind;

  StreamUsage(StorageUsage account) {
    this.account = account;
  }

  HeapBudget heap() {
    return account.heap();
  }

  /** Notes a change that is counted later; true for the first one since the last count. */
  boolean fallBehind() {
    boolean isFirst = !isBehind;
    isBehind = true;
    return isFirst;
  }

  /** Brings the account up to date. The tier changes only while nothing is counted. */
  void count(StreamConfig config, long bytes) {
    tier = counted == 0 ? StorageUsage.tierOf(config) : tier;
    long free = Math.min(bytes, Standby.allowance(config));
    if (free != unbilled) {
      account.addUnbilledFileBytes(free - unbilled);
      unbilled = free;
    }
    account.add(config.storage(), tier, bytes - free - counted);
    counted = bytes - free;
    isBehind = false;
    published.lazySet(bytes);
  }

  /** Takes the bytes out of their tier, so that the next count may choose another. */
  void leaveTier(StreamConfig config) {
    account.add(config.storage(), tier, -counted);
    counted = 0;
  }

  /** The bytes at the last count. Thread: any. */
  long bytes() {
    return published.get();
  }
}
