package io.natrium.kernel.interest;

import java.lang.invoke.VarHandle;
import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Subscriptions by their subject as written, in a hash table with linear probing. The only
 * subscription of a subject takes no further object, and the table grows without a look at a
 * subscription. So a server learns the interest of another with little garbage collection.
 *
 * <p>Thread: one at a time; any other may {@link #collect} meanwhile.
 */
public final class SubscriptionTable extends AbstractCollection<SubscriptionEntry> {

  private static final int SMALLEST = 16;

  /** Stands where a subject was, so that a probe goes on to the slots behind it. */
  private static final SubscriptionSet TOMBSTONE = SubscriptionSet.EMPTY;

  /** Random, so that a peer cannot choose subjects that fill neighbouring slots. */
  private final int spread = ThreadLocalRandom.current().nextInt() | 1;

  private volatile Slots slots = new Slots(SMALLEST);
  private int size;
  private int subjects;
  private int tombstones;

  /** A value is null, a subscription, or a set of them. The write of a value publishes its hash. */
  private final class Slots {
    private final int[] hashes;
    private final Object[] values;
    private final int mask;
    private final int shift;

    Slots(int count) {
      hashes = new int[count];
      values = new Object[count];
      mask = count - 1;
      shift = Integer.numberOfLeadingZeros(mask);
    }

    int first(int hash) {
      return (hash * spread) >>> shift;
    }

    /** The slot of a subject, or else the first free one on its way. */
    int find(byte[] subject, int hash) {
      int free = -1;
      for (int at = first(hash); ; at = (at + 1) & mask) {
        Object value = values[at];
        if (value == null) {
          return free < 0 ? at : free;
        } else if (value == TOMBSTONE) {
          free = free < 0 ? at : free;
        } else if (hashes[at] == hash && isOf(value, subject, 0, subject.length)) {
          return at;
        }
      }
    }

    int find(byte[] subject) {
      return find(subject, SubjectHash.of(subject, 0, subject.length));
    }

    /** Fences, because the atomic access to an array is slow in a JVM that has just started. */
    void publish(int at, Object value) {
      VarHandle.releaseFence();
      values[at] = value;
    }

    void move(Object value, int hash) {
      int at = first(hash);
      while (values[at] != null) {
        at = (at + 1) & mask;
      }
      hashes[at] = hash;
      values[at] = value;
    }
  }

  private static int count(Object value) {
    return value instanceof SubscriptionSet set ? set.entries.length : value == null ? 0 : 1;
  }

  private static SubscriptionEntry entry(Object value, int index) {
    return value instanceof SubscriptionSet set ? set.entries[index] : (SubscriptionEntry) value;
  }

  private static boolean isOf(Object value, byte[] bytes, int offset, int length) {
    byte[] subject = entry(value, 0).subjectBytes();
    return Arrays.equals(subject, 0, subject.length, bytes, offset, offset + length);
  }

  /** Collects the subscriptions of a subject. Thread: any. */
  void collect(byte[] bytes, int offset, int length, int hash, MatchCollector into) {
    Slots now = slots;
    for (int at = now.first(hash); ; at = (at + 1) & now.mask) {
      Object value = now.values[at];
      VarHandle.acquireFence();
      if (value == null) {
        return;
      }
      if (value != TOMBSTONE && now.hashes[at] == hash && isOf(value, bytes, offset, length)) {
        if (value instanceof SubscriptionSet set) {
          into.addAll(set.entries);
        } else {
          into.add((SubscriptionEntry) value);
        }
        return;
      }
    }
  }

  /** The first subscription of a subject in a queue group, or in none; null if there is none. */
  public SubscriptionEntry find(byte[] subject, byte[] queue) {
    Object value = slots.values[slots.find(subject)];
    for (int i = 0; i < count(value); i++) {
      if (Arrays.equals(entry(value, i).queueBytes(), queue)) {
        return entry(value, i);
      }
    }
    return null;
  }

  @Override
  public boolean add(SubscriptionEntry entry) {
    Slots now = slots;
    byte[] subject = entry.subjectBytes();
    int hash = SubjectHash.of(subject, 0, subject.length);
    int at = now.find(subject, hash);
    Object former = now.values[at];
    size++;
    if (former == null || former == TOMBSTONE) {
      now.hashes[at] = hash;
      now.publish(at, entry);
      subjects++;
      tombstones -= former == null ? 0 : 1;
      if (subjects + tombstones > now.hashes.length / 2) {
        rebuild();
      }
    } else if (former instanceof SubscriptionSet set) {
      now.publish(at, set.with(entry));
    } else {
      now.publish(at, SubscriptionSet.EMPTY.with((SubscriptionEntry) former).with(entry));
    }
    return true;
  }

  @Override
  public boolean remove(Object subscription) {
    if (!(subscription instanceof SubscriptionEntry entry)) {
      return false;
    }
    int at = slots.find(entry.subjectBytes());
    Object former = slots.values[at];
    if (former instanceof SubscriptionSet set) {
      SubscriptionSet rest = set.without(entry);
      if (rest == set) {
        return false;
      }
      slots.publish(at, rest.entries.length == 1 ? rest.entries[0] : rest);
    } else if (former == entry) {
      free(at);
    } else {
      return false;
    }
    size--;
    return true;
  }

  private void free(int slot) {
    Slots now = slots;
    now.publish(slot, TOMBSTONE);
    subjects--;
    tombstones++;
    if (now.values[(slot + 1) & now.mask] == null) { // no probe has to pass these tombstones
      for (int at = slot; now.values[at] == TOMBSTONE; at = (at - 1) & now.mask) {
        now.publish(at, null);
        tombstones--;
      }
    }
    if (subjects + SMALLEST < now.hashes.length / SMALLEST) {
      rebuild();
    }
  }

  /** Moves the subjects to three to six times as many slots. Readers finish in the former ones. */
  private void rebuild() {
    Slots former = slots;
    Slots fresh = new Slots(Math.max(SMALLEST, Integer.highestOneBit(subjects * 3) * 2));
    for (int at = 0; at < former.hashes.length; at++) {
      Object value = former.values[at];
      if (value != null && value != TOMBSTONE) {
        fresh.move(value, former.hashes[at]);
      }
    }
    tombstones = 0;
    slots = fresh;
  }

  @Override
  public int size() {
    return size;
  }

  /** Gives the subjects in no order. It may or may not show changes that are made meanwhile. */
  @Override
  public Iterator<SubscriptionEntry> iterator() {
    Object[] values = slots.values;
    return new Iterator<>() {
      private int slot;
      private Object value;
      private int index;

      @Override
      public boolean hasNext() {
        while (index == count(value) && slot < values.length) {
          value = values[slot++];
          index = 0;
        }
        return index < count(value);
      }

      @Override
      public SubscriptionEntry next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return entry(value, index++);
      }
    };
  }
}
