package io.natrium.shared.log.wal;

/**
 * Tells whether most of the recent commits were large ones of large records. A journal may store
 * those in a way that would be slower for small ones. Owner: the log's thread.
 */
final class BulkTraffic {

  private static final int MIN_COMMIT = 128 << 10;
  private static final int MIN_MEAN_RECORD = 2 << 10;

  /** Bulk traffic begins at this credit, which also is its maximum, and ends at none. */
  private static final long FULL_CREDIT = 4 << 20;

  /** So 128 small commits in a row end it. */
  private static final long COST_OF_SMALL = 32 << 10;

  private long credit;
  private boolean isActive;

  /** Counts a commit, and returns whether the traffic is bulk with it. */
  boolean add(long bytes, int records) {
    boolean isLarge = bytes >= MIN_COMMIT && bytes >= (long) records * MIN_MEAN_RECORD;
    // One commit alone, however large, is no traffic.
    long change = isLarge ? Math.min(bytes, FULL_CREDIT / 4) : -COST_OF_SMALL;
    credit = Math.clamp(credit + change, 0, FULL_CREDIT);
    isActive = isActive ? credit > 0 : credit == FULL_CREDIT;
    return isActive;
  }
}
