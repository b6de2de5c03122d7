package io.natrium.mqtt.outbound;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Messages with QoS 1 and 2 that were sent to a client, from the oldest that is not settled on.
 * Guarded by the lock of its owner.
 *
 * <p>A message of the session's consumer has its packet identifier from its sequence, so it comes
 * again with the same one from every server. Others take the remaining identifiers in turn.
 */
final class InFlight {
  /** The most messages there may be. */
  static final int MOST = 0x3fff;

  private static final int FIRST_LIVE = 0xc000;
  private static final int KEPT = 8;
  private static final Flight[] NONE = {};

  /** What a message waits for. */
  enum Awaits {
    PUBACK,
    PUBREC,
    /** The session has to store that the client has it, before PUBREL. */
    STORE,
    PUBCOMP,
    NOTHING
  }

  /** One message; reused for a later one. */
  static final class Flight {
    int id;

    /** In the stream, 0 for a message that is not from the session's consumer. */
    long sequence;

    int bytes;
    Awaits awaits;

    /** Where the consumer of its group takes the acknowledgement, null for none. */
    String share;
  }

  private Flight[] ring = NONE;
  private int head;
  private int size;
  private int open;
  private long bytes;

  /** Begins anywhere, since the client may still hold identifiers of its former connection. */
  private int live = ThreadLocalRandom.current().nextInt(MOST);

  private long lowest;
  private long settled;

  int size() {
    return size;
  }

  /** A message by its age; the oldest is 0. */
  Flight get(int index) {
    return ring[head + index & ring.length - 1];
  }

  /** Bytes of the messages that are not settled. */
  long bytes() {
    return bytes;
  }

  /** How many are not settled. */
  int open() {
    return open;
  }

  /** Whether a message fits into a window, and its identifier is free. */
  boolean hasRoom(long sequence, int window) {
    return open < window && size < MOST && (lowest == 0 || sequence - lowest < FIRST_LIVE - 1);
  }

  static int idOf(long sequence) {
    return (int) (sequence % (FIRST_LIVE - 1)) + 1;
  }

  Flight add(long sequence, int length, Awaits awaits) {
    if (size == ring.length) {
      Flight[] more = new Flight[Math.max(2, size * 2)];
      Arrays.setAll(more, i -> i < size ? get(i) : new Flight());
      ring = more;
      head = 0;
    }
    Flight flight = get(size++);
    flight.id = sequence == 0 ? FIRST_LIVE + (live++ & MOST) : idOf(sequence);
    flight.sequence = sequence;
    flight.bytes = length;
    flight.awaits = awaits;
    open++;
    bytes += length;
    if (lowest == 0) {
      lowest = sequence;
    }
    return flight;
  }

  /** The message of an identifier, null if it is not in flight. Mostly it is the oldest. */
  Flight find(int id) {
    for (int i = 0; i < size; i++) {
      Flight each = get(i);
      if (each.id == id && each.awaits != Awaits.NOTHING) {
        return each;
      }
    }
    return null;
  }

  void settle(Flight flight) {
    flight.awaits = Awaits.NOTHING;
    flight.share = null;
    open--;
    bytes -= flight.bytes;
    while (size > 0 && get(0).awaits == Awaits.NOTHING) {
      settled = Math.max(settled, get(0).sequence);
      head++;
      size--;
    }
    if (lowest != 0 && lowest <= settled) {
      lowest = 0;
      for (int i = 0; i < size && lowest == 0; i++) {
        lowest = get(i).sequence;
      }
    }
  }

  /** The sequence up to which everything of the stream is settled, 0 if nothing is yet. */
  long settled() {
    return settled;
  }

  /** Whether no message is in a ring that has grown for many. */
  boolean hasGrown() {
    return ring.length > KEPT && size == 0;
  }

  void trim() {
    if (hasGrown()) {
      ring = NONE;
    }
  }
}
