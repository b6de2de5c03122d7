package io.natrium.jetstream.index;

import io.natrium.shared.log.Packed;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The ids of messages that were published within a time, with the sequences that the messages got.
 * Of an id it keeps a hash of 128 bits that nobody can foresee, so an id takes some 50 bytes,
 * however long it is. Owner: the shard.
 */
public final class MessageIds {

  private static final int SMALLEST = 8;

  /** Ids that are written down at most. */
  private static final int MOST_WRITTEN = 1 << 19;

  /** Longs of an entry: the hash in two, sequence, time. */
  private static final int ENTRY = 4;

  private long seed;
  private long otherSeed;

  /** Entries in the order in which they came, as a ring. */
  private long[] entries = new long[SMALLEST * ENTRY];

  /** Entries by hash, one more than their place in the ring, 0 for none. */
  private int[] table = new int[SMALLEST * 2];

  private int start;
  private int count;
  private long hash;
  private long otherHash;

  public MessageIds() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    seed = random.nextLong();
    otherSeed = random.nextLong();
  }

  /** How many ids it knows. */
  public int count() {
    return count;
  }

  /** Bytes of heap that so many ids take while the arrays double. */
  public long memory() {
    return 3L * count * (ENTRY * Long.BYTES + 2 * Integer.BYTES);
  }

  /** The sequence of the message with an id, 0 if there was none. */
  public long find(byte[] bytes, int offset, int length) {
    hash(bytes, offset, length);
    int at = place();
    return at < 0 ? 0 : entries[at * ENTRY + 2];
  }

  private int place() {
    int mask = table.length - 1;
    for (int at = (int) hash & mask; table[at] != 0; at = at + 1 & mask) {
      int place = table[at] - 1;
      if (entries[place * ENTRY] == hash && entries[place * ENTRY + 1] == otherHash) {
        return place;
      }
    }
    return -1;
  }

  private void hash(byte[] bytes, int offset, int length) {
    hash = KeyedHash.of(seed, bytes, offset, length);
    otherHash = KeyedHash.other(otherSeed, bytes, offset, length);
  }

  /** Notes the id of a message, in place of a former one. Messages come in order. */
  public void add(byte[] bytes, int offset, int length, long sequence, long time) {
    hash(bytes, offset, length);
    add(sequence, time);
  }

  private void add(long sequence, long time) {
    int former = place();
    if (former >= 0) {
      forget(former);
    }
    if (count * ENTRY == entries.length) {
      resize(count * 2);
    }
    int place = start + count & entries.length / ENTRY - 1;
    count++;
    entries[place * ENTRY] = hash;
    entries[place * ENTRY + 1] = otherHash;
    entries[place * ENTRY + 2] = sequence;
    entries[place * ENTRY + 3] = time;
    enter(place);
  }

  private void enter(int place) {
    int mask = table.length - 1;
    int at = (int) entries[place * ENTRY] & mask;
    while (table[at] != 0) {
      at = at + 1 & mask;
    }
    table[at] = place + 1;
  }

  private void resize(int room) {
    long[] to = new long[room * ENTRY];
    int mask = entries.length / ENTRY - 1;
    for (int i = 0; i < count; i++) {
      System.arraycopy(entries, (start + i & mask) * ENTRY, to, i * ENTRY, ENTRY);
    }
    entries = to;
    start = 0;
    table = new int[room * 2];
    for (int place = 0; place < count; place++) {
      if (to[place * ENTRY + 2] != 0) {
        enter(place);
      }
    }
  }

  /** Takes an entry out of the table; its place in the ring goes with those around it. */
  private void forget(int place) {
    if (entries[place * ENTRY + 2] == 0) {
      return;
    }
    entries[place * ENTRY + 2] = 0;
    int mask = table.length - 1;
    int hole = (int) entries[place * ENTRY] & mask;
    while (table[hole] != place + 1) {
      hole = hole + 1 & mask;
    }
    for (int at = hole + 1 & mask; table[at] != 0; at = at + 1 & mask) {
      int wanted = (int) entries[(table[at] - 1) * ENTRY] & mask;
      if ((at - wanted & mask) >= (at - hole & mask)) {
        table[hole] = table[at];
        hole = at;
      }
    }
    table[hole] = 0;
  }

  /** Forgets the ids of messages that are older than a time. */
  public void forgetBefore(long time) {
    int mask = entries.length / ENTRY - 1;
    while (count > 0 && entries[start * ENTRY + 3] < time) {
      forget(start);
      start = start + 1 & mask;
      count--;
    }
    if (entries.length / ENTRY > SMALLEST * 8 && count < entries.length / ENTRY / 8) {
      resize(Math.max(SMALLEST, Integer.highestOneBit(count + 1) * 2));
    }
  }

  /** Time of the oldest message whose id it knows, 0 if there is none. */
  public long oldest() {
    return count == 0 ? 0 : entries[start * ENTRY + 3];
  }

  /** Forgets the ids of messages behind a sequence, which were not stored. */
  public void forgetBehind(long sequence) {
    int mask = entries.length / ENTRY - 1;
    while (count > 0) {
      int place = start + count - 1 & mask;
      long last = entries[place * ENTRY + 2];
      if (last != 0 && last <= sequence) {
        return;
      }
      forget(place);
      count--;
    }
  }

  /** Forgets all ids. */
  public void clear() {
    entries = new long[SMALLEST * ENTRY];
    table = new int[SMALLEST * 2];
    start = 0;
    count = 0;
  }

  /** Writes down the newest ids; nothing if there are none. */
  public byte[] write() {
    if (count == 0) {
      return new byte[0];
    }
    Packed to = new Packed();
    to.putSigned(seed);
    to.putSigned(otherSeed);
    int written = Math.min(count, MOST_WRITTEN);
    int mask = entries.length / ENTRY - 1;
    to.put(written);
    long sequence = 0;
    long time = 0;
    for (int i = count - written; i < count; i++) {
      int at = (start + i & mask) * ENTRY;
      to.putSigned(entries[at]);
      to.putSigned(entries[at + 1]);
      to.putSigned(entries[at + 2] - sequence);
      to.putSigned(entries[at + 3] - time);
      sequence = entries[at + 2];
      time = entries[at + 3];
    }
    return Arrays.copyOf(to.bytes(), to.position());
  }

  /** Takes what was written down, in place of what it knows. */
  public void read(byte[] written) {
    if (written.length == 0) {
      return;
    }
    Packed from = new Packed(written, 0, written.length);
    seed = from.getSigned();
    otherSeed = from.getSigned();
    clear();
    long sequence = 0;
    long time = 0;
    for (long left = from.get(); left > 0 && from.hasMore(); left--) {
      hash = from.getSigned();
      otherHash = from.getSigned();
      sequence += from.getSigned();
      time += from.getSigned();
      if (sequence != 0) {
        add(sequence, time);
      }
    }
  }
}
