package io.natrium.jetstream.consumer.filter;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Consumers with the same filter. They share the count of messages that were stored for them, so
 * that a message costs the same however many consumers there are; each only remembers the count at
 * which it has nothing left. Owned by the stream's thread.
 */
public final class FilterGroup {

  /** Removals that a consumer is told although it does not ask how much is left. */
  private static final int PATIENCE = 64;

  /** So many of the latest matching messages are remembered. */
  private static final int RECENT = 16;

  private final List<String> subjects;
  private final StoredMessages.Filter filter;
  private final List<Member> members = new ArrayList<>(0);
  private final List<Upcoming> counted = new ArrayList<>(0);

  private final List<Member> hungry = new ArrayList<>(0);
  private final List<Member> full = new ArrayList<>(0);
  private final List<Member> watching = new ArrayList<>(0);
  private final Evictions evictions = new Evictions();
  private long stored;
  private long lastSearch;

  /** The latest matching messages by {@link #stored}, as a ring; empty until there is one. */
  private long[] recent = {};

  /** The ring has all matching messages behind this sequence. */
  private long recentAfter = Long.MAX_VALUE;

  private int slowest;
  private long nothingBelow = Long.MAX_VALUE;

  public FilterGroup(List<String> subjects, StoredMessages.Filter filter) {
    this.subjects = List.copyOf(subjects);
    this.filter = filter;
  }

  /** The subjects of the filter, none for all messages. */
  List<String> subjects() {
    return subjects;
  }

  public StoredMessages.Filter filter() {
    return filter;
  }

  /** True once for each search of the index: {@code a.*} and {@code *.b} both match {@code a.b}. */
  boolean isNewIn(long search) {
    boolean isNew = search != lastSearch;
    lastSearch = search;
    return isNew;
  }

  /** The consumers. */
  public List<Member> members() {
    return members;
  }

  /** Consumers that wait for the next message. */
  public List<Member> hungry() {
    return hungry;
  }

  /** Whether one of the consumers has not settled a message, which matches. */
  public Lookup needs(long sequence, Waiter waiter) {
    int size = members.size();
    // The one that needed the last message is likely to need this one too.
    int at = Math.min(slowest, size - 1);
    for (int left = size; left > 0; left--) {
      Lookup need = members.get(at).upcoming().needs(sequence, waiter);
      if (need != Lookup.ABSENT) {
        slowest = at;
        return need;
      }
      at = at + 1 == size ? 0 : at + 1;
    }
    return Lookup.ABSENT;
  }

  /** From this sequence on one of the consumers needs every matching message. */
  public long needsAllFrom() {
    long from = Long.MAX_VALUE;
    for (Member each : members) {
      from = Math.min(from, each.upcoming().needsAllFrom());
    }
    return from;
  }

  /** Whether one of the consumers has had a matching message acknowledged. */
  public boolean hasAcknowledged(long sequence) {
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).state().hasAcknowledged(sequence)) {
        return true;
      }
    }
    return false;
  }

  /** Consumers that had to wait for acknowledgements. */
  public List<Member> full() {
    return full;
  }

  /** Consumers that keep the order of keys, and so need to know of each removal at once. */
  public List<Member> watching() {
    return watching;
  }

  /** How many messages were stored that match, since the group began. */
  long stored() {
    return stored;
  }

  /** The group is told of every matching message behind a sequence. */
  void follow(long last) {
    recentAfter = subjects.isEmpty() ? Long.MAX_VALUE : last;
  }

  /**
   * Finds the next message like {@link StoredMessages#seek}. A consumer that has caught up needs no
   * search, however many messages of other subjects have come.
   */
  Lookup seek(StoredMessages messages, Cursor cursor, long maxSteps, Waiter waiter) {
    if (cursor.sequence <= recentAfter) {
      return messages.seek(cursor, filter, maxSteps, waiter);
    }
    for (long at = Math.max(0, stored - RECENT); at < stored; at++) {
      long sequence = recent[(int) (at % RECENT)];
      Lookup found =
          sequence < cursor.sequence ? Lookup.ABSENT : messages.contains(sequence, waiter);
      if (found != Lookup.ABSENT) {
        cursor.at(sequence);
        return found;
      }
    }
    return Lookup.ABSENT;
  }

  /** Finds it likewise, but like {@link StoredMessages#peek}. */
  public Lookup peek(StoredMessages messages, Cursor cursor, long maxSteps) {
    if (cursor.sequence <= recentAfter) {
      return messages.peek(cursor, filter, maxSteps);
    }
    for (long at = Math.max(0, stored - RECENT); at < stored; at++) {
      long sequence = recent[(int) (at % RECENT)];
      if (sequence >= cursor.sequence && messages.mayContain(sequence)) {
        cursor.at(sequence);
        return Lookup.FOUND;
      }
    }
    return Lookup.ABSENT;
  }

  Evictions evictions() {
    return evictions;
  }

  /** A limit has removed a message that matches. */
  public void onEvicted(long sequence) {
    evictions.add(sequence, members);
    for (int i = 0; i < watching.size(); i++) {
      watching.get(i).upcoming().missIfHeld(sequence);
    }
    onRemoved(sequence);
  }

  /** A message was stored that matches. */
  public void onStored(long sequence) {
    if (recentAfter != Long.MAX_VALUE) {
      if (stored >= recent.length && recent.length < RECENT) {
        recent = Arrays.copyOf(recent, stored == 0 ? 1 : RECENT);
      }
      recentAfter = Math.max(recentAfter, recent[(int) (stored % RECENT)]);
      recent[(int) (stored % RECENT)] = sequence;
    }
    stored++;
    if (!hungry.isEmpty()) {
      for (Member each : hungry) {
        each.onStored();
      }
      hungry.clear();
    }
  }

  /** A message is gone that matches. */
  public void onRemoved(long sequence) {
    if (!full.isEmpty()) {
      full.removeIf(each -> !each.isFullWithout(sequence));
    }
    for (int i = 0; i < watching.size(); i++) {
      watching.get(i).onRemoved(sequence);
    }

    if (sequence < nothingBelow) {
      return;
    }
    nothingBelow = Long.MAX_VALUE;
    for (int i = counted.size() - 1; i >= 0; i--) {
      Upcoming each = counted.get(i);
      if (each.next() <= sequence && each.onRemoved(sequence) > PATIENCE) {
        stopCounting(each);
      } else {
        nothingBelow = Math.min(nothingBelow, each.next());
      }
    }
  }

  /** Many messages up to the last one have changed: consumers search and count again. */
  public void onPurged(long last) {
    follow(last);
    for (Upcoming each : counted) {
      each.place(-1);
    }
    counted.clear();
    nothingBelow = Long.MAX_VALUE;
  }

  /** Begins to tell a consumer what is removed. */
  void count(Upcoming upcoming) {
    upcoming.place(counted.size());
    counted.add(upcoming);
    nothingBelow = Math.min(nothingBelow, upcoming.next());
  }

  void stopCounting(Upcoming upcoming) {
    int place = upcoming.place();
    if (place >= 0) {
      Upcoming last = counted.remove(counted.size() - 1);
      if (last != upcoming) {
        counted.set(place, last);
        last.place(place);
      }
      upcoming.place(-1);
    }
  }
}
