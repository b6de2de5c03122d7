package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.time.Monotonic;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that an account has in an archive. They are counted by listing them, since its streams
 * may be on any server. Thread: any.
 */
final class AccountShare {
  /** The ns by which each object delays the next listing. */
  private static final long DELAY_PER_OBJECT = 5_000_000;

  private final Buckets buckets;
  private final String archive;
  private final String account;

  // guarded by this
  private long listed = -1;
  private long added;
  private long nextListing = Monotonic.nanos();
  private boolean isListing;

  AccountShare(Buckets buckets, String archive, String account) {
    this.buckets = buckets;
    this.archive = archive;
    this.account = account;
  }

  /** Notes an upload of this server, which the last listing does not have. */
  synchronized void add(long bytes) {
    added += bytes;
  }

  /** The bytes as far as they are known, -1 before the first listing. */
  synchronized long bytes() {
    return listed < 0 ? -1 : listed + added;
  }

  /** Begins to count again, unless that was done lately. */
  synchronized void refresh(Duration pause) {
    if (!isListing && Monotonic.nanos() - nextListing >= 0) {
      isListing = true;
      long before = added;
      buckets
          .list(archive, Lineage.prefixOf(account))
          .whenComplete((sizes, failure) -> counted(sizes, before, pause));
    }
  }

  /** The buckets have reported a listing that has failed. */
  private synchronized void counted(
      @Nullable Map<String, Long> sizes, long before, Duration pause) {
    isListing = false;
    nextListing = Monotonic.nanos() + Math.max(pause.toNanos(), TimeUnit.SECONDS.toNanos(1));
    if (sizes != null) {
      listed = Folder.byStream(sizes).values().stream().mapToLong(UsageMarker::count).sum();
      added -= before;
      nextListing += DELAY_PER_OBJECT * sizes.size();
    }
  }
}
