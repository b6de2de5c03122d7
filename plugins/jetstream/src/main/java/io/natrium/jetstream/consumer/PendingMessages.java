package io.natrium.jetstream.consumer;

import java.util.Arrays;

/**
 * The messages that a consumer delivered and that are not acknowledged, in the order of their
 * sequences. First deliveries come in that order, so a ring of primitive arrays does: adding is an
 * append, the oldest message is the first one, and one that is acknowledged out of order leaves a
 * hole until the ring needs its room. Takes 28 bytes for each message and nothing while there is
 * none. Owned by its consumer.
 *
 * <p>A message that waits for its key is here too, as one that is {@linkplain #HELD held}.
 */
final class PendingMessages {

  /**
   * In place of the time of a message that was passed over and is not delivered yet. A release or a
   * backup format that knows nothing of keys takes it for long overdue, and so never loses it.
   */
  static final long HELD = 1;

  private static final int SMALLEST = 16;
  private static final int KEPT = 1 << 10;
  private static final int SLOT = 28;
  private static final int QUEUED = 1 << 31;
  private static final int WITHHELD = 1 << 30;
  private static final int COUNT = WITHHELD - 1;

  private long[] sequences = {};
  private long[] numbers = {};
  private long[] times = {};
  private int[] deliveries = {};

  /** The nodes of {@link KeyQueues}; empty unless the consumer has set one. */
  private int[] nodes = {};

  /** The slot that the last search has found. One step looks a message up several times. */
  private int recent;

  private int held;
  private int withheld;
  private int head;
  private int slots;
  private int size;
  private int redelivered;

  /** How many messages there are. */
  int size() {
    return size;
  }

  /** How many of them are held. */
  int held() {
    return held;
  }

  /** How many of them were delivered. */
  int inFlight() {
    return size - held;
  }

  /** Bytes of heap that the ring takes. */
  long memory() {
    return (long) SLOT * sequences.length + (long) Integer.BYTES * nodes.length;
  }

  /** Bytes by which the next message makes the ring grow. */
  long growth() {
    return slots == sequences.length && size > slots / 2 ? memory() : 0;
  }

  /** How many of them were delivered more than once. */
  int redelivered() {
    return redelivered;
  }

  /** Slots to walk from 0 on; some may be holes. They move with every add and remove. */
  int slots() {
    return slots;
  }

  /** Whether no message is in a slot. */
  boolean isHole(int slot) {
    return numbers[index(slot)] == 0;
  }

  long sequence(int slot) {
    return sequences[index(slot)];
  }

  /** Number of the first delivery. */
  long number(int slot) {
    return numbers[index(slot)];
  }

  /** From when on the time for the acknowledgement counts, in ns since 1970. */
  long time(int slot) {
    return times[index(slot)];
  }

  void time(int slot, long time) {
    times[index(slot)] = time;
  }

  boolean isHeld(int slot) {
    return time(slot) == HELD;
  }

  /** Whether a message is here and held. */
  boolean holds(long sequence) {
    int slot = held == 0 ? -1 : find(sequence);
    return slot >= 0 && isHeld(slot);
  }

  /** Takes back the delivery of a message. */
  void hold(int slot) {
    held += isHeld(slot) ? 0 : 1;
    time(slot, HELD);
    withheld -= withheldAt(index(slot));
    deliveries[index(slot)] &= COUNT;
  }

  /** A message that was held is delivered. */
  void release(int slot, long number, long time) {
    held--;
    time(slot, time);
    numbers[index(slot)] = number;
  }

  int node(int slot) {
    return nodes[index(slot)];
  }

  void node(int slot, int node) {
    if (nodes.length == 0) {
      nodes = new int[sequences.length];
    }
    nodes[index(slot)] = node;
  }

  /** The lowest number of a delivered message, {@link Long#MAX_VALUE} if there is none. */
  long lowestNumber() {
    long lowest = Long.MAX_VALUE;
    for (int slot = 0; slot < slots; slot++) {
      lowest = isHole(slot) || isHeld(slot) ? lowest : Math.min(lowest, number(slot));
    }
    return lowest;
  }

  /** Whether a message is held, or was delivered after one with a greater sequence. */
  boolean isReordered() {
    long last = 0;
    for (int slot = 0; slot < slots; slot++) {
      if (!isHole(slot) && (isHeld(slot) || number(slot) < last)) {
        return true;
      }
      last = Math.max(last, number(slot));
    }
    return false;
  }

  /** The greatest sequence, 0 if there is no message. */
  long lastSequence() {
    return size == 0 ? 0 : sequence(slots - 1);
  }

  /** The slot of the first message from a sequence on, -1 if there is none. */
  int slotFrom(long sequence) {
    int low = 0;
    for (int high = slots; low < high; ) {
      int middle = (low + high) >>> 1;
      if (sequence(middle) < sequence) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    while (low < slots && isHole(low)) {
      low++;
    }
    return low < slots ? low : -1;
  }

  int deliveries(int slot) {
    return deliveries[index(slot)] & COUNT;
  }

  /** How many were last offered only to pulls that may not read them. It is not stored. */
  int withheld() {
    return withheld;
  }

  /** Counts a message as withheld until its next delivery. */
  void withhold(int slot) {
    int at = index(slot);
    withheld += 1 - withheldAt(at);
    deliveries[at] |= WITHHELD;
  }

  private int withheldAt(int at) {
    return (deliveries[at] & WITHHELD) == 0 ? 0 : 1;
  }

  /** Whether it waits for another delivery. */
  boolean isQueued(int slot) {
    return deliveries[index(slot)] < 0;
  }

  void queued(int slot, boolean queued) {
    int at = index(slot);
    deliveries[at] = queued ? deliveries[at] | QUEUED : deliveries[at] & ~QUEUED;
  }

  /** Counts another delivery, and takes the message out of the queue for it. */
  void redelivered(int slot, long time) {
    int at = index(slot);
    int count = deliveries[at] & COUNT;
    withheld -= withheldAt(at);
    redelivered += count == 1 ? 1 : 0;
    deliveries[at] = Math.min(COUNT, count + 1);
    times[at] = time;
  }

  /** The slot of a message, -1 if it is not there. */
  int find(long sequence) {
    if (size == 0) {
      return -1;
    }
    long guess = sequence - sequences[head];
    if (guess >= 0 && guess < slots && sequences[index((int) guess)] == sequence) {
      return present((int) guess);
    }
    if (recent < slots && sequences[index(recent)] == sequence) {
      return present(recent);
    }
    int low = 0;
    int high = (int) Math.min(slots - 1L, guess);
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long found = sequences[index(middle)];
      if (found == sequence) {
        recent = middle;
        return present(middle);
      }
      if (found < sequence) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  private int present(int slot) {
    return isHole(slot) ? -1 : slot;
  }

  /**
   * Adds a message.
   *
   * @param sequence greater than that of every other
   * @param number number of the delivery, from 1 on
   */
  void add(long sequence, long number, long time, int count) {
    if (slots == sequences.length) {
      makeRoom();
    }
    int at = index(slots++);
    sequences[at] = sequence;
    numbers[at] = number;
    times[at] = time;
    deliveries[at] = Math.min(COUNT, count);
    size++;
    held += time == HELD ? 1 : 0;
    redelivered += count > 1 ? 1 : 0;
  }

  /** Takes a message out. */
  void remove(int slot) {
    int at = index(slot);
    numbers[at] = 0;
    redelivered -= (deliveries[at] & COUNT) > 1 ? 1 : 0;
    withheld -= withheldAt(at);
    held -= times[at] == HELD ? 1 : 0;
    size--;
    if (size == 0) {
      clear();
      return;
    }
    while (isHole(0)) {
      head = index(1);
      slots--;
    }
    while (isHole(slots - 1)) {
      slots--;
    }
  }

  /** Takes all messages out. */
  void clear() {
    head = 0;
    slots = 0;
    size = 0;
    held = 0;
    redelivered = 0;
    withheld = 0;
    if (sequences.length > KEPT) {
      allocate(0);
    }
  }

  private void makeRoom() {
    int room = sequences.length;
    long[] oldSequences = sequences;
    long[] oldNumbers = numbers;
    long[] oldTimes = times;
    int[] oldDeliveries = deliveries;
    int[] oldNodes = nodes;
    allocate(size > room / 2 ? room * 2 : Math.max(SMALLEST, room));
    int to = 0;
    for (int slot = 0; slot < slots; slot++) {
      int from = (head + slot) & (room - 1);
      if (oldNumbers[from] != 0) {
        sequences[to] = oldSequences[from];
        numbers[to] = oldNumbers[from];
        times[to] = oldTimes[from];
        if (oldNodes.length > 0) {
          nodes[to] = oldNodes[from];
        }
        deliveries[to++] = oldDeliveries[from];
      }
    }
    head = 0;
    slots = to;
  }

  private void allocate(int room) {
    sequences = new long[room];
    numbers = new long[room];
    times = new long[room];
    deliveries = new int[room];
    nodes = nodes.length == 0 ? nodes : new int[room];
  }

  private int index(int slot) {
    return (head + slot) & (sequences.length - 1);
  }

  /** The sequences, for messages of tests. */
  @Override
  public String toString() {
    long[] all = new long[size];
    int at = 0;
    for (int slot = 0; slot < slots; slot++) {
      if (!isHole(slot)) {
        all[at++] = sequence(slot);
      }
    }
    return Arrays.toString(all);
  }
}
