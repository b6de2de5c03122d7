package io.natrium.jetstream.consumer.running;

import io.natrium.jetstream.work.FairQueue;
import io.natrium.jetstream.work.WorkMeter;
import java.util.Arrays;

/**
 * Which consumers are to run: those for which something happened, taking turns by account, and
 * those whose time has come, kept in a heap. Owned by the thread of their streams.
 */
public final class ConsumerSchedule {

  public static final long NEVER = Long.MAX_VALUE;

  /** Consumers in one round, which may run on the loop of a publisher and has to be short. */
  private static final int AT_ONCE = 256;

  /** The place of a consumer in the schedule. */
  public abstract static class Entry {

    private int place = -1;
    private long due = NEVER;
    private boolean ready;

    /** Whose share its work counts for. */
    abstract String account();

    /** Runs, and calls {@link #wake} and {@link #runBy} for what is to follow. */
    abstract void run(long now);
  }

  private final FairQueue<Entry> ready = new FairQueue<>();
  private final WorkMeter meter = new WorkMeter();
  private final java.util.function.Consumer<Entry> turn = this::serve;
  private Entry[] heap = new Entry[16];
  private int size;
  private long time;

  /** Counts work towards the budget of the round. */
  void spend(long steps) {
    meter.spend(steps);
  }

  /** Has a consumer run soon. */
  public void wake(Entry entry) {
    if (!entry.ready) {
      entry.ready = true;
      ready.add(entry.account(), entry);
    }
  }

  /** Has a consumer run at a time, or before it. */
  void runBy(Entry entry, long due) {
    if (due >= entry.due) {
      return; // it will look again when it runs
    }
    entry.due = due;
    if (entry.place < 0) {
      if (size == heap.length) {
        heap = Arrays.copyOf(heap, size * 2);
      }
      entry.place = size++;
    }
    rise(entry, entry.place);
  }

  /** Takes a consumer out. */
  public void remove(Entry entry) {
    unschedule(entry);
    if (entry.ready) {
      entry.ready = false;
      ready.remove(entry.account(), entry);
    }
  }

  private void unschedule(Entry entry) {
    if (entry.place >= 0) {
      int place = entry.place;
      Entry last = heap[--size];
      heap[size] = null;
      entry.place = -1;
      entry.due = NEVER;
      if (last != entry) {
        sink(last, place);
        rise(last, last.place);
      }
    }
  }

  /** When somebody is to run; 0 means at once. */
  public long due() {
    if (!ready.isEmpty()) {
      return 0;
    }
    return size == 0 ? NEVER : heap[0].due;
  }

  /**
   * Runs those that are due, for one round.
   *
   * @return whether there is more to do at once
   */
  public boolean run(long now) {
    while (size > 0 && heap[0].due <= now) {
      Entry entry = heap[0];
      unschedule(entry);
      wake(entry);
    }
    time = now;
    ready.runRound(meter, WorkMeter.ROUND / AT_ONCE, turn);
    return !ready.isEmpty();
  }

  private void serve(Entry entry) {
    entry.ready = false;
    entry.run(time);
  }

  private void rise(Entry entry, int from) {
    int at = from;
    while (at > 0 && heap[(at - 1) / 2].due > entry.due) {
      heap[at] = heap[(at - 1) / 2];
      heap[at].place = at;
      at = (at - 1) / 2;
    }
    heap[at] = entry;
    entry.place = at;
  }

  private void sink(Entry entry, int from) {
    int at = from;
    for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && heap[child + 1].due < heap[child].due) {
        child++;
      }
      if (heap[child].due >= entry.due) {
        break;
      }
      heap[at] = heap[child];
      heap[at].place = at;
      at = child;
    }
    heap[at] = entry;
    entry.place = at;
  }
}
