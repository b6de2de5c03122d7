package io.natrium.kernel.plugin.pause;

import io.natrium.kernel.interest.MeteredSink;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Backpressure;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Overdraft;
import io.natrium.spi.session.Sessions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that wait for one plugin. Thread: any. The lock is taken only during a pause, and is
 * never held while a sink runs, because sinks publish.
 */
final class HeldMessages {
  private static final Logger LOG = LoggerFactory.getLogger(HeldMessages.class);

  /** Bytes of heap that a copy takes beside its parts. */
  private static final int OVERHEAD = 128;

  private static final int BATCH_BYTES = 64 << 10;

  /**
   * For so many ns a replay waits for sinks that are behind. New messages could prolong it for
   * ever.
   */
  private static final long MAX_PACING = TimeUnit.SECONDS.toNanos(5);

  private enum State {
    OFF,
    HOLDING,
    REPLAYING
  }

  /** A message, and the bytes that count for it here; 0 if an overdraft has them. */
  private record Held(Slot slot, Message message, long counted) {}

  private final String plugin;
  private final HeapMeter heap;
  private final Sessions sessions;
  private final Refusals refusals;
  private final Map<String, Overdraft> overdrafts = new HashMap<>();
  private final Map<String, Long> bytesByAccount = new HashMap<>();
  private final List<Runnable> publishers = new ArrayList<>();
  private ArrayDeque<Held> waiting = new ArrayDeque<>(0);
  private volatile State state = State.OFF;
  private volatile Backpressure backpressure = Backpressure.NONE;
  private long bytes;
  private long overflow;

  HeldMessages(String plugin, HeapMeter heap, Sessions sessions) {
    this.plugin = plugin;
    this.heap = heap;
    this.sessions = sessions;
    refusals = new Refusals(sessions);
  }

  private synchronized void become(State next) {
    if (next.ordinal() != (state.ordinal() + 1) % State.values().length) {
      throw new IllegalStateException("A pause that is " + state + " cannot become " + next);
    }
    state = next;
  }

  boolean isOn() {
    return state != State.OFF;
  }

  boolean isHolding() {
    return state == State.HOLDING;
  }

  boolean isReplaying() {
    return state == State.REPLAYING;
  }

  void hold() {
    backpressure = sessions.backpressure();
    become(State.HOLDING);
  }

  void beginReplay() {
    become(State.REPLAYING);
  }

  /** Keeps a message or refuses it; false if the pause is over. */
  boolean add(Slot slot, Message message) {
    long size = size(message);
    synchronized (this) {
      if (state == State.OFF) {
        return false;
      }
      long room = Math.min(heap.max() - bytes, heap.free());
      long wanted = bytesByAccount.getOrDefault(slot.account(), 0L) + size;
      // The other half is for publishers that cannot wait. Those that await answers may exceed it.
      if (wanted > room / 2 && borrows(slot, size, wanted > room && message.replyLength() > 0)) {
        waiting.add(new Held(slot, message.copy(), 0));
        return true;
      }
      if (wanted <= room) {
        waiting.add(new Held(slot, message.copy(), size));
        count(slot, size);
        return true;
      }
      if (overflow++ == 0) {
        LOG.warn("Too many messages wait for plugin {}; it misses the newest", plugin);
      }
    }
    backpressure.dropped("too many messages wait for a plugin that reloads");
    refusals.refuse(slot, message, 1);
    return true;
  }

  /** Has the publisher wait for the end of the pause; see {@link Overdraft#borrow}. */
  private boolean borrows(Slot slot, long size, boolean awaitsAnswer) {
    return overdrafts
        .computeIfAbsent(slot.account(), backpressure::overdraft)
        .borrow((int) size, awaitsAnswer);
  }

  /** Refuses a message that had matched a slot before that was given up. */
  void refuseLate(Slot slot, Message message) {
    try (Refusals late = new Refusals(sessions)) {
      late.refuse(slot, message, 0);
    }
  }

  private static long size(Message message) {
    return (long) OVERHEAD
        + message.subjectLength()
        + message.replyLength()
        + message.headerLength()
        + message.payloadLength();
  }

  private void count(Slot slot, long more) {
    bytes += more;
    heap.add(more);
    bytesByAccount.merge(slot.account(), more, Long::sum);
  }

  /** Slows a publisher down, so that the replay catches up; false if none runs. */
  boolean awaitReplay(Runnable resume) {
    if (!isReplaying()) {
      return false;
    }
    synchronized (this) {
      return isReplaying() && publishers.add(resume);
    }
  }

  /**
   * Passes all messages on, also those that come meanwhile, and returns how many were dropped.
   * Blocks.
   */
  long replay() {
    long pacingEnd = System.nanoTime() + MAX_PACING;
    long dropped = 0;
    for (List<Held> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
      Set<MeteredSink> reached = new LinkedHashSet<>();
      for (Held each : batch) {
        MeteredSink sink = each.slot().sinkFor(each.message());
        if (sink == null) {
          dropped++;
          refusals.refuse(each.slot(), each.message(), 0);
        } else {
          sink.pass(each.message());
          reached.add(sink);
        }
      }
      reached.removeIf(MeteredSink::onBatchEnd);
      reached.forEach(behind -> awaitRoom(behind, pacingEnd));
    }
    refusals.close();
    List<Runnable> resumed;
    synchronized (this) {
      resumed = List.copyOf(publishers);
      publishers.clear();
      dropped += overflow;
      overflow = 0;
    }
    resumed.forEach(Runnable::run);
    return dropped;
  }

  /** Ends the pause if nothing is left. */
  private synchronized List<Held> nextBatch() {
    List<Held> batch = new ArrayList<>();
    for (long taken = 0; taken < BATCH_BYTES && !waiting.isEmpty(); ) {
      Held next = waiting.remove();
      taken += size(next.message());
      count(next.slot(), -next.counted());
      batch.add(next);
    }
    if (batch.isEmpty()) {
      waiting = new ArrayDeque<>(0);
      bytesByAccount.clear();
      backpressure.close();
      overdrafts.clear();
      become(State.OFF);
    }
    return batch;
  }

  private void awaitRoom(MeteredSink sink, long deadline) {
    CountDownLatch room = new CountDownLatch(1);
    try {
      if (sink.awaitRoom(room::countDown)
          && !room.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        LOG.debug("Plugin {} is slow to take the messages that have waited for it", plugin);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
