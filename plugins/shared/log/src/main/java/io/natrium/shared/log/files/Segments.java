package io.natrium.shared.log.files;

import io.natrium.shared.log.format.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The segments of a log in the order of their records. Owner: the thread of the log. */
public final class Segments {

  private final List<Segment> order = new ArrayList<>();
  private final ArrayDeque<Integer> unused = new ArrayDeque<>();
  private Segment[] slots = new Segment[16];
  private int used;

  /** Makes a segment, which is in no order yet. */
  public Segment create(boolean isCompacted, int number, long before) {
    Integer free = unused.poll();
    int slot = free == null ? used++ : free;
    if (slot == slots.length) {
      slots = Arrays.copyOf(slots, slot * 2);
    }
    slots[slot] = new Segment(slot, isCompacted, number, before);
    return slots[slot];
  }

  public Segment at(int slot) {
    return slots[slot];
  }

  /** The segments that count, in order. */
  public List<Segment> order() {
    return order;
  }

  /** Frees the slot of a segment of which no position is in use any more. */
  public void forget(Segment segment) {
    slots[segment.slot] = null;
    unused.add(segment.slot);
  }

  /** Releases a message; returns whether it was the last one of its segment. */
  public boolean release(long position) {
    Segment segment = at(Position.slot(position));
    if (segment.dead.add(Position.offset(position))) {
      segment.live -= Position.size(position);
    }
    return segment.live == 0;
  }
}
