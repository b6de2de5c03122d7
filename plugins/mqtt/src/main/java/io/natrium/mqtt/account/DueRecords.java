package io.natrium.mqtt.account;

import io.natrium.mqtt.session.AllowedWill;
import io.natrium.mqtt.will.WillHeap;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The records of sessions that need a server at some time. Owned by the plugin's thread. */
final class DueRecords {

  private static final int BYTES = 200;

  /**
   * One record.
   *
   * @param client hash of its client identifier
   * @param at in ms on the monotonic clock
   * @param checked the will as this server has checked its permission, null if it has not
   */
  record Due(String client, long sequence, Reason reason, long at, AllowedWill checked) {

    Due movedTo(long time) {
      return new Due(client, sequence, reason, time, checked);
    }
  }

  enum Reason {
    DELAYED_WILL,
    OWN_ORPHAN,
    SERVER_GONE
  }

  private final WillHeap heap;
  private final Map<String, Due> byClient = new ConcurrentHashMap<>();
  private final TreeSet<Due> byTime =
      new TreeSet<>(Comparator.comparingLong(Due::at).thenComparing(Due::client));
  private final AtomicInteger delayedWills = new AtomicInteger();

  DueRecords(WillHeap heap) {
    this.heap = heap;
  }

  /** The entry of a client, null for none. Thread: any. */
  Due get(String client) {
    return byClient.get(client);
  }

  /** Replaces the entry of a client. Without room for the will, the one in the record has to do. */
  void put(Due wanted) {
    remove(wanted.client());
    Due due =
        wanted.checked() == null || heap.tryAdd(weightOfWill(wanted))
            ? wanted
            : new Due(wanted.client(), wanted.sequence(), wanted.reason(), wanted.at(), null);
    heap.add(BYTES);
    byClient.put(due.client(), due);
    byTime.add(due);
    delayedWills.addAndGet(due.reason() == Reason.DELAYED_WILL ? 1 : 0);
  }

  void remove(String client) {
    Due due = byClient.remove(client);
    if (due != null) {
      byTime.remove(due);
      heap.add(-BYTES - weightOfWill(due));
      delayedWills.addAndGet(due.reason() == Reason.DELAYED_WILL ? -1 : 0);
    }
  }

  private static int weightOfWill(Due due) {
    return due.checked() == null ? 0 : BYTES + due.checked().size();
  }

  /** Takes out the earliest entry if its time has come; null otherwise. */
  Due poll(long now) {
    Due first = byTime.isEmpty() || byTime.first().at() > now ? null : byTime.first();
    if (first != null) {
      remove(first.client());
    }
    return first;
  }

  /** Thread: any. */
  int delayedWills() {
    return delayedWills.get();
  }

  void clear() {
    byClient.keySet().forEach(this::remove);
  }
}
