package io.natrium.audit;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The records that are not stored yet, in their order, and the count of those that had no room.
 * Only changes may use more than half of its memory. Thread: any.
 */
final class Backlog {

  private static final long MAX_BYTES = 32 << 20;

  private final RecordFormat format;
  private final HeapMeter heap;
  private final Set<TrailRecord> records = new LinkedHashSet<>();
  private long lost;
  private long lastLoss;

  /** Lost events that no record of loss covers yet, and the time of the first. */
  private long untold;

  private long untoldSince;

  Backlog(RecordFormat format, MemoryBudget memory) {
    this.format = format;
    heap =
        memory.meter(
            "audit_backlog", HeapMeter.Kind.TRANSIENT, Math.min(MAX_BYTES, memory.total() / 32));
  }

  synchronized void addChange(TrailRecord record) {
    addBelow(heap.limit(), record, 1);
  }

  /** Adds a record that stands for a number of events. */
  synchronized void add(TrailRecord record, long events) {
    addBelow(heap.limit() / 2, record, events);
  }

  private void addBelow(long limit, TrailRecord record, long events) {
    if (heap.used() + record.weight() <= limit) {
      addAlways(record);
    } else {
      lose(events, record.time());
    }
  }

  /** Adds a record about the trail, or one that had room before a restart. */
  synchronized void addAlways(TrailRecord record) {
    if (records.add(record)) {
      heap.add(record.weight());
    }
  }

  /** Counts events since a time of which there will be no record. */
  synchronized void lose(long events, long since) {
    untoldSince = untold == 0 ? since : Math.min(untoldSince, since);
    untold += events;
    lost += events;
    lastLoss = format.now();
  }

  /** Adds the record of the losses since the last one; gives their number. */
  synchronized long recordLosses() {
    long count = untold;
    if (count > 0) {
      addAlways(
          format.ofTrail(
              "audit.loss",
              out ->
                  RecordFormat.period(out, untoldSince, lastLoss)
                      .name("cause")
                      .value("overflow")
                      .name("count")
                      .value(count)));
      untold = 0;
    }
    return count;
  }

  /** Records that the former run has lost an unknown number of events, which counts as one. */
  synchronized void recordCrash(long from, long to) {
    addAlways(
        format.ofTrail(
            "audit.loss", out -> RecordFormat.period(out, from, to).name("cause").value("crash")));
    lost++;
    lastLoss = format.now();
  }

  synchronized List<TrailRecord> first(int max) {
    return records.stream().limit(max).toList();
  }

  synchronized void stored(TrailRecord record) {
    if (records.remove(record)) {
      heap.add(-record.weight());
      notifyAll();
    }
  }

  /** Waits until a record is stored, or the time is over. */
  synchronized void awaitStored(TrailRecord record, Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (long left = timeout.toNanos();
        left > 0 && records.contains(record);
        left = deadline - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  synchronized int size() {
    return records.size();
  }

  /** When the oldest record was made; now if there is none. */
  synchronized long oldest() {
    return records.isEmpty() ? format.now() : records.iterator().next().time();
  }

  synchronized long lost() {
    return lost;
  }

  /** The time of the last loss, 0 for none. */
  synchronized long lastLoss() {
    return lastLoss;
  }

  /** Continues the counts of the former run. */
  synchronized void resume(long formerLost, long formerLastLoss) {
    lost += formerLost;
    lastLoss = Math.max(lastLoss, formerLastLoss);
  }
}
