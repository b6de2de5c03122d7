package io.natrium.jetstream.consumer.state;

import java.util.Arrays;

/**
 * The messages that a consumer delivered and that are not acknowledged, in the order of their
 * sequences. First deliveries come in that order, so a ring of primitive arrays does: adding is an
 * append, the oldest message is the first one, and one that is acknowledged out of order leaves a
 * hole until the ring needs its room. Takes 32 bytes for each message and nothing while there is
 * none. Owned by its consumer.
 *
 * <p>A message that waits for its key is here too, as one that is {@linkplain #HELD held}.
 */
public final class PendingMessages {

  /**
   * In place of the time of a message that was passed over and is not delivered yet. A release or a
   * backup format that knows nothing of keys takes it for long overdue, and so never loses it.
   */
  public static final long HELD = 1;

  private static final int SMALLEST = 2;
  private static final int KEPT = 1 << 10;
  private static final int SLOT = 32;
  private static final int QUEUED = 1 << 31;
  private static final int WITHHELD = 1 << 30;
  private static final int COUNT = WITHHELD - 1;

  private static final int PAGE_BITS = 12;
  private static final int PAGE = 1 << PAGE_BITS;
  private static final int IN_PAGE = PAGE - 1;

  /**
   * A part of the ring. A large ring grows page by page, since copying it would stall the shard.
   */
  private static final class Page {
    final long[] sequences;
    final long[] numbers;
    final long[] times;
    final int[] deliveries;

    /**
     * A hash of the date of each message, 0 if it was last delivered before a start or election.
     */
    final int[] dates;

    /** The nodes of {@code KeyQueues}; empty unless the consumer has set one. */
    int[] nodes;

    Page(int slots, boolean hasNodes) {
      sequences = new long[slots];
      numbers = new long[slots];
      times = new long[slots];
      deliveries = new int[slots];
      dates = new int[slots];
      nodes = new int[hasNodes ? slots : 0];
    }

    void copy(int from, Page target, int to) {
      target.sequences[to] = sequences[from];
      target.numbers[to] = numbers[from];
      target.times[to] = times[from];
      target.deliveries[to] = deliveries[from];
      target.dates[to] = dates[from];
      if (nodes.length > 0) {
        target.nodes[to] = nodes[from];
      }
    }
  }

  /** A page is null until its first slot is used. */
  private Page[] pages = new Page[1];

  private int room;
  private boolean hasNodes;

  /** The slot that the last search has found. One step looks a message up several times. */
  private int recent;

  private int held;
  private int withheld;
  private int head;
  private int slots;
  private int size;
  private int redelivered;

  /** How many messages there are. */
  public int size() {
    return size;
  }

  /** How many of them are held. */
  public int held() {
    return held;
  }

  /** How many of them were delivered. */
  public int inFlight() {
    return size - held;
  }

  /** Bytes of heap that the ring takes. */
  public long memory() {
    return (long) room * (hasNodes ? SLOT + Integer.BYTES : SLOT);
  }

  /** Bytes by which the next message makes the ring grow. */
  public long growth() {
    return slots == room && size > slots / 2 ? memory() : 0;
  }

  /** How many of them were delivered more than once. */
  public int redelivered() {
    return redelivered;
  }

  /** Slots to walk from 0 on; some may be holes. They move with every add and remove. */
  public int slots() {
    return slots;
  }

  /** Whether no message is in a slot. */
  public boolean isHole(int slot) {
    int at = index(slot);
    return page(at).numbers[at & IN_PAGE] == 0;
  }

  public long sequence(int slot) {
    int at = index(slot);
    return page(at).sequences[at & IN_PAGE];
  }

  /** Number of the first delivery. */
  public long number(int slot) {
    int at = index(slot);
    return page(at).numbers[at & IN_PAGE];
  }

  /** From when on the time for the acknowledgement counts. */
  public long time(int slot) {
    int at = index(slot);
    return page(at).times[at & IN_PAGE];
  }

  void time(int slot, long time) {
    int at = index(slot);
    page(at).times[at & IN_PAGE] = time;
  }

  /** Notes when the stream has stored a message. It is not recorded. */
  public void date(int slot, long date) {
    int at = index(slot);
    page(at).dates[at & IN_PAGE] = Long.hashCode(date);
  }

  /** False if a message is here and known to have another {@link #date}. */
  public boolean mayHaveDate(long sequence, long date) {
    int slot = find(sequence);
    if (slot < 0) {
      return true;
    }
    int at = index(slot);
    int known = page(at).dates[at & IN_PAGE];
    return known == 0 || known == Long.hashCode(date);
  }

  public boolean isHeld(int slot) {
    return time(slot) == HELD;
  }

  /** Whether a message is here and held. */
  public boolean holds(long sequence) {
    int slot = held == 0 ? -1 : find(sequence);
    return slot >= 0 && isHeld(slot);
  }

  /** Takes back the delivery of a message. */
  void hold(int slot) {
    held += isHeld(slot) ? 0 : 1;
    time(slot, HELD);
    int at = index(slot);
    withheld -= withheldAt(at);
    page(at).deliveries[at & IN_PAGE] &= COUNT;
  }

  /** A message that was held is delivered. */
  void release(int slot, long number, long time) {
    held--;
    time(slot, time);
    int at = index(slot);
    page(at).numbers[at & IN_PAGE] = number;
  }

  public int node(int slot) {
    int at = index(slot);
    return page(at).nodes[at & IN_PAGE];
  }

  public void node(int slot, int node) {
    if (!hasNodes) {
      hasNodes = true;
      for (Page page : pages) {
        if (page != null) {
          page.nodes = new int[page.sequences.length];
        }
      }
    }
    int at = index(slot);
    page(at).nodes[at & IN_PAGE] = node;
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
  public int slotFrom(long sequence) {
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

  public int deliveries(int slot) {
    int at = index(slot);
    return page(at).deliveries[at & IN_PAGE] & COUNT;
  }

  /** How many were last offered only to pulls that may not read them. It is not stored. */
  public int withheld() {
    return withheld;
  }

  /** Counts a message as withheld until its next delivery. */
  public void withhold(int slot) {
    int at = index(slot);
    withheld += 1 - withheldAt(at);
    page(at).deliveries[at & IN_PAGE] |= WITHHELD;
  }

  private int withheldAt(int at) {
    return (page(at).deliveries[at & IN_PAGE] & WITHHELD) == 0 ? 0 : 1;
  }

  /** Whether it waits for another delivery. */
  public boolean isQueued(int slot) {
    int at = index(slot);
    return page(at).deliveries[at & IN_PAGE] < 0;
  }

  public void queued(int slot, boolean queued) {
    int at = index(slot);
    page(at).deliveries[at & IN_PAGE] =
        queued
            ? page(at).deliveries[at & IN_PAGE] | QUEUED
            : page(at).deliveries[at & IN_PAGE] & ~QUEUED;
  }

  /** Counts another delivery, and takes the message out of the queue for it. */
  void redelivered(int slot, long time) {
    int at = index(slot);
    int count = page(at).deliveries[at & IN_PAGE] & COUNT;
    withheld -= withheldAt(at);
    redelivered += count == 1 ? 1 : 0;
    page(at).deliveries[at & IN_PAGE] = Math.min(COUNT, count + 1);
    page(at).times[at & IN_PAGE] = time;
  }

  /** The slot of a message, -1 if it is not there. */
  public int find(long sequence) {
    if (size == 0) {
      return -1;
    }
    long guess = sequence - sequence(0);
    if (guess >= 0 && guess < slots && sequence((int) guess) == sequence) {
      return present((int) guess);
    }
    if (recent < slots && sequence(recent) == sequence) {
      return present(recent);
    }
    int low = 0;
    int high = (int) Math.min(slots - 1L, guess);
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long found = sequence(middle);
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
    if (slots == room) {
      makeRoom();
    }
    int at = index(slots++);
    if (page(at) == null) {
      pages[at >>> PAGE_BITS] = new Page(PAGE, hasNodes);
    }
    page(at).sequences[at & IN_PAGE] = sequence;
    page(at).numbers[at & IN_PAGE] = number;
    page(at).times[at & IN_PAGE] = time;
    page(at).deliveries[at & IN_PAGE] = Math.min(COUNT, count);
    page(at).dates[at & IN_PAGE] = 0;
    size++;
    held += time == HELD ? 1 : 0;
    redelivered += count > 1 ? 1 : 0;
  }

  /** Adds a held message that is not there, before those with greater sequences. */
  void insertHeld(long sequence, long number) {
    closeHoles();
    add(sequence, number, HELD, 1);
    Page moved = new Page(1, hasNodes);
    int to = index(slots - 1);
    page(to).copy(to & IN_PAGE, moved, 0);
    for (int slot = slots - 2; slot >= 0 && sequence(slot) > sequence; slot--) {
      int from = index(slot);
      page(from).copy(from & IN_PAGE, page(to), to & IN_PAGE);
      to = from;
    }
    moved.copy(0, page(to), to & IN_PAGE);
  }

  /** Takes a message out. */
  void remove(int slot) {
    int at = index(slot);
    page(at).numbers[at & IN_PAGE] = 0;
    redelivered -= (page(at).deliveries[at & IN_PAGE] & COUNT) > 1 ? 1 : 0;
    withheld -= withheldAt(at);
    held -= page(at).times[at & IN_PAGE] == HELD ? 1 : 0;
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

  /**
   * Has the next delivery of each message count as its first. They become overdue by any clock, so
   * the next leader too delivers them before later messages.
   */
  void rewind() {
    for (int slot = 0; slot < slots; slot++) {
      if (!isHole(slot)) {
        int at = index(slot);
        page(at).numbers[at & IN_PAGE] = 1;
        page(at).times[at & IN_PAGE] = HELD + 1;
        page(at).deliveries[at & IN_PAGE] = 0;
      }
    }
    held = 0;
    redelivered = 0;
    withheld = 0;
  }

  /** Takes all messages out. */
  void clear() {
    head = 0;
    slots = 0;
    size = 0;
    held = 0;
    redelivered = 0;
    withheld = 0;
    if (room > KEPT) {
      shrink();
    }
  }

  /** Gives back the ring if it is empty. */
  public void shrink() {
    if (size == 0 && room > 0) {
      pages = new Page[1];
      room = 0;
      hasNodes = false;
    }
  }

  private void makeRoom() {
    if (room > 0 && size <= room / 2) {
      closeHoles();
    } else if (room < PAGE) {
      growOnlyPage();
    } else {
      addPages();
    }
  }

  private void closeHoles() {
    int kept = 0;
    for (int slot = 0; slot < slots; slot++) {
      if (!isHole(slot)) {
        int from = index(slot);
        int to = index(kept++);
        page(from).copy(from & IN_PAGE, page(to), to & IN_PAGE);
      }
    }
    slots = kept;
  }

  private void growOnlyPage() {
    Page larger = new Page(Math.max(SMALLEST, 2 * room), hasNodes);
    for (int slot = 0; slot < slots; slot++) {
      pages[0].copy(index(slot), larger, slot);
    }
    pages[0] = larger;
    room = larger.sequences.length;
    head = 0;
  }

  private void addPages() {
    Page[] more = new Page[2 * pages.length];
    for (int i = 0; i < pages.length; i++) {
      more[i] = page(index(i * PAGE));
    }
    head &= IN_PAGE;
    // The newest slots share a page with the oldest.
    Page last = new Page(PAGE, hasNodes);
    for (int at = 0; at < head; at++) {
      more[0].copy(at, last, at);
    }
    more[pages.length] = last;
    pages = more;
    room *= 2;
  }

  private Page page(int index) {
    return pages[index >>> PAGE_BITS];
  }

  private int index(int slot) {
    return (head + slot) & (room - 1);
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
