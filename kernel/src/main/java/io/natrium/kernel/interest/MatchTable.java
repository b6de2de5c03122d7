package io.natrium.kernel.interest;

import java.util.Arrays;

/**
 * An open hash table of results by subject. It grows up to a bound, and then replaces results.
 * Owned by one loop.
 *
 * <p>The hashes have an array of their own, because with many subjects memory takes the time: eight
 * hashes are one cache line, and a result is touched only where it is the right one.
 */
final class MatchTable {

  private static final int SMALLEST = 64;

  /** How many places are looked at for one subject. */
  private static final int REACH = 8;

  /** Places that one {@link #sweep} looks at: a fraction of a millisecond. */
  private static final int SWEPT_AT_ONCE = 1 << 13;

  private final SubscriptionIndex index;
  private final int largest;
  private MatchResult[] results = new MatchResult[SMALLEST];
  private int[] hashes = new int[SMALLEST];
  private int count;
  private long bytes;
  private int victim;
  private int swept;

  /** An empty table of {@code largest} results at most, a power of two. */
  MatchTable(SubscriptionIndex index, int largest) {
    this.index = index;
    this.largest = largest;
  }

  /** The result for a subject, which may be invalid; null if there is none. */
  MatchResult find(byte[] subject, int offset, int length, int hash) {
    int mask = hashes.length - 1;
    for (int i = 0; i < REACH; i++) {
      int place = (hash + i) & mask;
      if (hashes[place] == hash) {
        MatchResult result = results[place];
        if (result != null && result.isFor(subject, offset, length)) {
          return result;
        }
      }
    }
    return null;
  }

  void put(MatchResult result) {
    // Clients choose the length of subjects and the number of receivers, so a count is no bound.
    if (bytes > index.cacheLimit()) {
      Arrays.fill(results, null);
      move(SMALLEST);
    }
    if (count > results.length / 2 && results.length < largest) {
      grow();
    }
    set(result);
  }

  private void set(MatchResult result) {
    int hash = result.hash();
    int mask = results.length - 1;
    int free = -1;
    for (int i = 0; i < REACH; i++) {
      int place = (hash + i) & mask;
      if (results[place] == null) {
        free = free < 0 ? place : free;
      } else if (hashes[place] == hash) {
        bytes += result.weight() - results[place].weight();
        results[place] = result;
        return;
      }
    }
    if (free < 0) {
      free = (hash + (victim++ & (REACH - 1))) & mask;
      bytes -= results[free].weight();
    } else {
      count++;
    }
    bytes += result.weight();
    results[free] = result;
    hashes[free] = hash;
  }

  /** Removes invalid results, or doubles the table if few are. */
  private void grow() {
    int holding = 0;
    for (int i = 0; i < results.length; i++) {
      if (results[i] != null && results[i].holds(index)) {
        holding++;
      } else {
        results[i] = null;
      }
    }
    move(holding > results.length / 4 ? results.length * 2 : results.length);
  }

  private void move(int length) {
    MatchResult[] former = results;
    results = new MatchResult[length];
    hashes = new int[length];
    count = 0;
    bytes = 0;
    swept = 0;
    for (MatchResult result : former) {
      if (result != null) {
        set(result);
      }
    }
  }

  /**
   * Removes results that are no longer valid from the next part of the table, since they keep their
   * receivers in memory. At the end of the table it shrinks if little is left.
   */
  void sweep() {
    int end = Math.min(results.length, swept + SWEPT_AT_ONCE);
    for (; swept < end; swept++) {
      MatchResult result = results[swept];
      if (result != null && !result.holds(index)) {
        results[swept] = null;
        count--;
        bytes -= result.weight();
      }
    }
    if (end == results.length) {
      swept = 0;
      int enough = Math.max(SMALLEST, Integer.highestOneBit(Math.max(1, count)) * 4);
      if (enough <= results.length / 4) {
        move(enough);
      }
    }
  }

  /** True if one sweep does not cover the table. */
  boolean isLarge() {
    return results.length > SWEPT_AT_ONCE;
  }

  int room() {
    return results.length;
  }
}
