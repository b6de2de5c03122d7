package io.natrium.shared.raft;

import java.util.HashMap;
import java.util.Map;

/**
 * The end of a Raft log on the heap: the entries that are not applied, and applied ones that a
 * follower may still need. Owner: the shard.
 */
final class RecentEntries {

  private final GroupHost host;
  private final long number;
  private final Map<Long, Entry> entries = new HashMap<>();
  private LogPosition base = LogPosition.NONE;
  private LogPosition last = base;
  private long baseTotal;

  RecentEntries(GroupHost host, long number) {
    this.number = number;
    this.host = host;
  }

  /** The entry before the first one here. */
  LogPosition base() {
    return base;
  }

  LogPosition last() {
    return last;
  }

  /** An entry behind the base. */
  Entry get(long index) {
    return entries.get(index);
  }

  /** The position of the base or of an entry behind it. */
  LogPosition position(long index) {
    return index == base.index() ? base : get(index).position;
  }

  /** Bytes of the entries behind one index, up to another one. */
  long bytes(long after, long upTo) {
    return total(upTo) - total(after);
  }

  private long total(long index) {
    return index <= base.index() ? baseTotal : get(index).total;
  }

  /** Adds an entry in place of those from its index on. */
  void add(Entry entry) {
    for (long index = last.index(); index >= entry.index(); index--) {
      remove(index).isTruncated = true;
    }
    entry.total = total(entry.index() - 1) + entry.size();
    entries.put(entry.index(), entry);
    last = entry.position;
    host.retain(entry.heap());
  }

  private Entry remove(long index) {
    Entry entry = entries.remove(index);
    host.retain(-entry.heap());
    return entry;
  }

  /** Drops applied entries that every member has, and more of them while the heap is short. */
  void trim(long applied, long everywhere) {
    while (base.index() < applied
        && (base.index() < everywhere
            || host.retainsTooMuch(number, applied - base.index(), bytes(base.index(), applied)))) {
      Entry entry = remove(base.index() + 1);
      base = entry.position;
      baseTotal = entry.total;
      if (entry.isApplied) {
        entry.body.release(host.arrays());
      }
      entry.body = Body.EMPTY; // MicroRaft keeps the entry until its next snapshot
    }
  }

  /** Drops all entries and goes on behind a position. */
  void reset(LogPosition newBase) {
    entries.values().forEach(entry -> host.retain(-entry.heap()));
    entries.clear();
    base = newBase;
    last = newBase;
  }
}
