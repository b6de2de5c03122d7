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

  /** Takes a segment without live messages out of the order. */
  public void drop(Segment segment) {
    segment.become(Segment.State.DROPPED);
    order.remove(segment);
  }

  /** Frees the slot of a dropped segment. */
  public void deleted(Segment segment) {
    segment.become(Segment.State.DELETED);
    slots[segment.slot] = null;
    unused.add(segment.slot);
  }

  /** Releases a message; returns whether it was the last one of its segment. */
  public boolean release(long position) {
    Segment segment = at(Position.slot(position));
    segment.release(position);
    return segment.live() == 0;
  }
}
