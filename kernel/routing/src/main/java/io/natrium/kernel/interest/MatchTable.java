package io.natrium.kernel.interest;

/**
 * An open hash table of results by subject. It grows up to a bound, and then replaces results.
 * Owned by one loop; any thread may {@link #drop} it.
 *
 * <p>The hashes have an array of their own, because with many subjects memory takes the time: eight
 * hashes are one cache line, and a result is touched only where it is the right one.
 */
final class MatchTable {

  private static final int SMALLEST = 16;

  /** Bytes of the table without its places, and of each place. */
  private static final int BASE = 160;

  private static final int PLACE = 8;

  /** The most bytes that are counted ahead of their use. */
  private static final int STEP = 1 << 16;

  /** How many places are looked at for one subject. */
  private static final int REACH = 8;

  /** Places that one {@link #sweep} looks at: a fraction of a millisecond. */
  private static final int SWEPT_AT_ONCE = 1 << 13;

  private final SubscriptionIndex index;
  private final MatchCache owner;
  private final int largest;
  private MatchResult[] results = new MatchResult[SMALLEST];
  private int[] hashes = new int[SMALLEST];
  private int count;
  private long bytes;
  private int victim;
  private int swept;

  /** The bytes that the budget knows of; changed under the lock. */
  private volatile long counted;

  private boolean isDropped; // guarded by the lock

  /** Not synchronized: a wrong value only drops the table, or keeps it a little longer. */
  private boolean isUsed = true;

  private MatchTable(MatchCache owner, int largest) {
    this.index = owner.index();
    this.owner = owner;
    this.largest = largest;
    counted = BASE + SMALLEST * PLACE;
  }

  /** An empty table of {@code largest} results at most, a power of two; null without memory. */
  static MatchTable open(MatchCache owner, int largest) {
    return owner.index().memory.take(BASE + SMALLEST * PLACE)
        ? new MatchTable(owner, largest)
        : null;
  }

  /** The result for a subject, which may be invalid; null if there is none. */
  MatchResult find(byte[] subject, int offset, int length, int hash) {
    isUsed = true;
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

  /** Remembers a result if there is memory for it. */
  void put(MatchResult result) {
    if (count > results.length / 2
        && results.length < largest
        && fits((long) results.length * PLACE)) {
      grow();
    }
    int place = placeFor(result.hash());
    MatchResult former = results[place];
    if (fits(result.weight() - (former == null ? 0 : former.weight()))) {
      set(place, result);
    }
  }

  /** The place of the same hash, else a free one, else any. */
  private int placeFor(int hash) {
    int mask = results.length - 1;
    int free = -1;
    for (int i = 0; i < REACH; i++) {
      int place = (hash + i) & mask;
      if (results[place] == null) {
        free = free < 0 ? place : free;
      } else if (hashes[place] == hash) {
        return place;
      }
    }
    return free >= 0 ? free : (hash + (victim++ & (REACH - 1))) & mask;
  }

  private void set(int place, MatchResult result) {
    if (results[place] == null) {
      count++;
    } else {
      bytes -= results[place].weight();
    }
    bytes += result.weight();
    results[place] = result;
    hashes[place] = result.hash();
  }

  private long size() {
    return BASE + (long) results.length * PLACE + bytes;
  }

  private boolean fits(long more) {
    long needed = size() + more;
    return needed <= counted || recount(needed + Math.min(STEP, needed / 4));
  }

  private synchronized boolean recount(long wanted) {
    if (isDropped || (wanted > counted && !index.memory.take(wanted - counted))) {
      return false;
    }
    if (wanted < counted) {
      index.memory.give(counted - wanted);
    }
    counted = wanted;
    return true;
  }

  /** Thread: any. */
  long counted() {
    return counted;
  }

  /** Thread: the upkeep's. */
  void dropIfUnused() {
    if (isUsed) {
      isUsed = false;
    } else {
      drop();
    }
  }

  /** Gives its memory back. The owner may still finish a match with it. Thread: any. */
  synchronized void drop() {
    if (!isDropped) {
      isDropped = true;
      owner.onDropped(this);
      index.memory.leave(this);
      index.memory.give(counted);
      counted = 0;
    }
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
        set(placeFor(result.hash()), result);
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
      if (counted > 2 * size()) {
        recount(size());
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
