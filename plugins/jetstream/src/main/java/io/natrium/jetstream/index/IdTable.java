package io.natrium.jetstream.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A queue of id hashes with their sequences and times, which can be searched by hash. An entry is
 * addressed by its ordinal, the number of entries that were added before it. Owner: the shard.
 *
 * <p>Entries and buckets lie in pages, and the buckets split one at a time (linear hashing), so
 * growth neither copies the table nor pauses. A chain runs from the newest entry to the oldest, so
 * an entry expires without being unlinked.
 */
final class IdTable {

  /** Links are 32-bit distances. */
  static final int MAX_COUNT = 1 << 30;

  static final long NONE = -1;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  // An entry: two hashes, sequence and time as distances from the page's, the link.
  private static final int OTHER_HASH = 8;
  private static final int STAMP = 16;
  private static final int LINK = 24;
  private static final int ENTRY = 28;
  private static final int TIME_BITS = 40;
  private static final int SEQUENCE_BITS = 23;

  /** The stamp of an entry that is too far from the first one of its page. */
  private static final long WIDE = -1;

  /** Times are rounded up to 2^10 ns. */
  private static final int TICK_BITS = 10;

  private static final int PAGE_BITS = 7;
  private static final int PAGE = 1 << PAGE_BITS;
  private static final int PAGE_BYTES = PAGE * ENTRY + 72;
  private static final int BUCKET_PAGE_BITS = 12;
  private static final int BUCKET_PAGE = 1 << BUCKET_PAGE_BITS;
  private static final int MIN_BUCKETS = 8;
  private static final int MAX_MERGES = 4096;

  private static final class Page {
    final byte[] entries = new byte[PAGE * ENTRY];
    long sequence;
    long tick;

    /** Sequence and tick of the wide entries; null while there are none. */
    long[] wide;
  }

  /** A ring, by ordinal. */
  private Page[] pages;

  private Page spare;

  /** The low bits of the ordinal of each chain's newest entry; see {@link #first}. */
  private int[][] buckets;

  private int bucketCount;
  private long start;
  private long end;

  IdTable() {
    clear();
  }

  /** The ordinal of the oldest entry. */
  long start() {
    return start;
  }

  /** The ordinal of the next entry. */
  long end() {
    return end;
  }

  int count() {
    return (int) (end - start);
  }

  /** Bytes of heap. */
  long memory() {
    return end == start ? 0 : (count() / PAGE + 2L) * PAGE_BYTES + 4L * bucketCount;
  }

  private Page page(long ordinal) {
    return pages[slot(ordinal, pages)];
  }

  private static int slot(long ordinal, Page[] ring) {
    return (int) (ordinal >>> PAGE_BITS) & ring.length - 1;
  }

  private static int place(long ordinal) {
    return (int) ordinal & PAGE - 1;
  }

  private long field(long ordinal, int offset) {
    return (long) LONG.get(page(ordinal).entries, place(ordinal) * ENTRY + offset);
  }

  long hash(long ordinal) {
    return field(ordinal, 0);
  }

  long otherHash(long ordinal) {
    return field(ordinal, OTHER_HASH);
  }

  long sequence(long ordinal) {
    long stamp = field(ordinal, STAMP);
    Page page = page(ordinal);
    return stamp == WIDE ? page.wide[2 * place(ordinal)] : page.sequence + (stamp >>> TIME_BITS);
  }

  /** A time of the shard, rounded up. Never earlier than that of the entry before. */
  long time(long ordinal) {
    long stamp = field(ordinal, STAMP);
    Page page = page(ordinal);
    long tick =
        stamp == WIDE
            ? page.wide[2 * place(ordinal) + 1]
            : page.tick + (stamp & (1L << TIME_BITS) - 1);
    return tick << TICK_BITS;
  }

  /** The newest entry with a hash, or {@link #NONE}. */
  long find(long hash, long otherHash) {
    long at = first(bucket(hash));
    while (at != NONE && (hash(at) != hash || otherHash(at) != otherHash)) {
      at = next(at);
    }
    return at;
  }

  void add(long hash, long otherHash, long sequence, long time) {
    long latest = end == start ? time : Math.max(time, time(end - 1));
    long tick = (latest - 1 >> TICK_BITS) + 1;
    if (place(end) == 0 || end == start) {
      addPage(sequence, tick);
    }
    Page page = page(end);
    long stamp = sequence - page.sequence << TIME_BITS | tick - page.tick;
    if (sequence - page.sequence >>> SEQUENCE_BITS != 0 || tick - page.tick >>> TIME_BITS != 0) {
      page.wide = page.wide == null ? new long[2 * PAGE] : page.wide;
      page.wide[2 * place(end)] = sequence;
      page.wide[2 * place(end) + 1] = tick;
      stamp = WIDE;
    }
    int at = place(end) * ENTRY;
    LONG.set(page.entries, at, hash);
    LONG.set(page.entries, at + OTHER_HASH, otherHash);
    LONG.set(page.entries, at + STAMP, stamp);
    int bucket = bucket(hash);
    link(bucket, end, first(bucket));
    link(bucket, NONE, end++);
    if (count() > bucketCount) {
      split();
    }
  }

  /** Makes the buckets for so many entries at once, which saves their splits. Only while empty. */
  void reserve(long count) {
    while (start == end && bucketCount < Math.min(count, MAX_COUNT)) {
      addBucket();
    }
  }

  private void addPage(long sequence, long tick) {
    if ((end >>> PAGE_BITS) - (start >>> PAGE_BITS) == pages.length) {
      Page[] larger = new Page[2 * pages.length];
      for (long at = start - place(start); at < end; at += PAGE) {
        larger[slot(at, larger)] = page(at);
      }
      pages = larger;
    }
    Page page = spare == null ? new Page() : spare;
    spare = null;
    page.sequence = sequence;
    page.tick = tick;
    page.wide = null;
    pages[slot(end, pages)] = page;
  }

  private int bucket(long hash) {
    int mask = -1 >>> Integer.numberOfLeadingZeros(bucketCount - 1);
    int bucket = (int) hash & mask;
    return bucket < bucketCount ? bucket : bucket & mask >>> 1;
  }

  /** A bucket may still name an expired entry, whose low bits a later entry has by now. */
  private long first(int bucket) {
    int age = (int) end - buckets[bucket >>> BUCKET_PAGE_BITS][bucket & BUCKET_PAGE - 1];
    return age > 0 && age <= count() && bucket(hash(end - age)) == bucket ? end - age : NONE;
  }

  private long next(long ordinal) {
    int distance = (int) INT.get(page(ordinal).entries, place(ordinal) * ENTRY + LINK);
    return distance == 0 || ordinal - distance < start ? NONE : ordinal - distance;
  }

  /** Links an entry, or the bucket itself if {@code from} is none, to an older one or to none. */
  private void link(int bucket, long from, long to) {
    if (from == NONE) {
      buckets[bucket >>> BUCKET_PAGE_BITS][bucket & BUCKET_PAGE - 1] =
          (int) (to == NONE ? start - 1 : to);
    } else {
      int distance = to == NONE ? 0 : (int) (from - to);
      INT.set(page(from).entries, place(from) * ENTRY + LINK, distance);
    }
  }

  private void split() {
    int high = bucketCount;
    int low = high - Integer.highestOneBit(high);
    long at = first(low);
    addBucket();
    long lastLow = NONE;
    long lastHigh = NONE;
    for (; at != NONE; at = next(at)) {
      if (bucket(hash(at)) == low) {
        link(low, lastLow, at);
        lastLow = at;
      } else {
        link(high, lastHigh, at);
        lastHigh = at;
      }
    }
    link(low, lastLow, NONE);
    link(high, lastHigh, NONE);
  }

  private void addBucket() {
    int page = bucketCount >>> BUCKET_PAGE_BITS;
    if (page == buckets.length) {
      buckets = Arrays.copyOf(buckets, 2 * page);
    }
    if (buckets[page] == null) {
      buckets[page] = new int[BUCKET_PAGE];
    } else if (page == 0 && bucketCount == buckets[0].length) {
      buckets[0] = Arrays.copyOf(buckets[0], 2 * bucketCount);
    }
    bucketCount++;
  }

  private void merge() {
    int high = bucketCount - 1;
    int low = high - Integer.highestOneBit(high);
    long one = first(low);
    long other = first(high);
    bucketCount--;
    if ((high & BUCKET_PAGE - 1) == 0) {
      buckets[high >>> BUCKET_PAGE_BITS] = null;
    }
    long last = NONE;
    while (one != NONE || other != NONE) {
      long newer = Math.max(one, other);
      one = Math.min(one, other);
      other = next(newer);
      link(low, last, newer);
      last = newer;
    }
    link(low, last, NONE);
  }

  /** Removes the entries that are older than a time. */
  void removeBefore(long time) {
    if (start == end || time(start) >= time) {
      return;
    }
    if (time(end - 1) < time) {
      clear();
      return;
    }
    while (time(start) < time) {
      long last = start | PAGE - 1;
      if (last < end && time(last) < time) {
        spare = page(last);
        pages[slot(last, pages)] = null;
        start = last;
      }
      start++;
    }
    for (int left = MAX_MERGES; left > 0 && bucketCount > 2L * count() + MIN_BUCKETS; left--) {
      merge();
    }
  }

  /** Removes the newest entry; the next one gets its ordinal. */
  void removeLast() {
    long last = end - 1;
    link(bucket(hash(last)), NONE, next(last));
    end = last;
    if (start == end) {
      clear();
    } else if (place(last) == 0) {
      pages[slot(last, pages)] = null;
    }
  }

  /** Removes all entries. Ordinals go on. */
  void clear() {
    start = end;
    pages = new Page[2];
    spare = null;
    buckets = new int[][] {new int[MIN_BUCKETS]};
    bucketCount = MIN_BUCKETS;
  }
}
