package io.natrium.kernel.interest;

import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Iterator;

/**
 * Subscriptions by their subject as written. The only subscription of a subject takes no further
 * object.
 *
 * <p>Thread: one at a time; any other may {@link #collect} meanwhile.
 */
public final class SubscriptionTable extends AbstractCollection<SubscriptionEntry> {

  private final BySubject bySubject = new BySubject();
  private int size;

  /** A value is a subscription, or a set of them. */
  private static final class BySubject extends KeyedTable<Object> {
    @Override
    protected boolean hasKey(Object value, byte[] key, int start, int end) {
      byte[] subject = entry(value, 0).subjectBytes();
      return Arrays.equals(subject, 0, subject.length, key, start, end);
    }
  }

  private static int count(Object value) {
    return value instanceof SubscriptionSet set ? set.entries.length : value == null ? 0 : 1;
  }

  private static SubscriptionEntry entry(Object value, int index) {
    return value instanceof SubscriptionSet set ? set.entries[index] : (SubscriptionEntry) value;
  }

  /** Collects the subscriptions of a subject. Thread: any. */
  void collect(byte[] bytes, int offset, int length, int hash, MatchCollector into) {
    Object value = bySubject.get(bytes, offset, offset + length, hash);
    if (value instanceof SubscriptionSet set) {
      into.addAll(set.entries);
    } else if (value != null) {
      into.add((SubscriptionEntry) value);
    }
  }

  /** The first subscription of a subject in a queue group, or in none; null if there is none. */
  public SubscriptionEntry find(byte[] subject, byte[] queue) {
    Object value = bySubject.get(subject, 0, subject.length);
    for (int i = 0; i < count(value); i++) {
      if (Arrays.equals(entry(value, i).queueBytes(), queue)) {
        return entry(value, i);
      }
    }
    return null;
  }

  @Override
  public boolean add(SubscriptionEntry entry) {
    byte[] subject = entry.subjectBytes();
    Object former = bySubject.get(subject, 0, subject.length);
    Object value = entry;
    if (former instanceof SubscriptionSet set) {
      value = set.with(entry);
    } else if (former != null) {
      value = SubscriptionSet.EMPTY.with((SubscriptionEntry) former).with(entry);
    }
    bySubject.set(subject, 0, subject.length, value);
    size++;
    return true;
  }

  @Override
  public boolean remove(Object subscription) {
    if (!(subscription instanceof SubscriptionEntry entry)) {
      return false;
    }
    byte[] subject = entry.subjectBytes();
    Object former = bySubject.get(subject, 0, subject.length);
    Object value = null;
    if (former instanceof SubscriptionSet set) {
      SubscriptionSet rest = set.without(entry);
      if (rest == set) {
        return false;
      }
      value = rest.entries.length == 1 ? rest.entries[0] : rest;
    } else if (former != entry) {
      return false;
    }
    bySubject.set(subject, 0, subject.length, value);
    size--;
    return true;
  }

  @Override
  public int size() {
    return size;
  }

  /** Gives the subjects in no order. It may or may not show changes that are made meanwhile. */
  @Override
  public Iterator<SubscriptionEntry> iterator() {
    Iterator<Object> values = bySubject.iterator();
    return new Iterator<>() {
      private Object value;
      private int index;

      @Override
      public boolean hasNext() {
        return index < count(value) || values.hasNext();
      }

      @Override
      public SubscriptionEntry next() {
        if (index == count(value)) {
          value = values.next();
          index = 0;
        }
        return entry(value, index++);
      }
    };
  }
}
