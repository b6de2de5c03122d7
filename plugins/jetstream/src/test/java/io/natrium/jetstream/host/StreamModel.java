package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What clients know of a stream. Requests overlap and outcomes get lost, so a message is one that
 * must be there, may be there, or must be gone. Times are {@linkplain #tick ticks}. Owner: the
 * thread of the test.
 */
@NullMarked
final class StreamModel {

  /** Subjects end in a key below this. */
  static final int KEYS = 4;

  static final int ANY_KEY = -1;
  static final long END = Long.MAX_VALUE;

  /** The messages with a key in a range of sequences, both ends included. */
  record Range(int key, long first, long last) {
    static Range of(long sequence) {
      return new Range(ANY_KEY, sequence, sequence);
    }

    boolean has(Publish message) {
      return (key == ANY_KEY || key == message.key)
          && first <= message.sequence
          && message.sequence <= last;
    }
  }

  private static final class Publish {
    final int key;
    final String payload;
    final long sentAt;

    /** The last sequence that was known when it was sent. */
    final long predecessor;

    long sequence;
    long knownAt;
    boolean isRejected;

    Publish(int key, String payload, long sentAt, long predecessor) {
      this.key = key;
      this.payload = payload;
      this.sentAt = sentAt;
      this.predecessor = predecessor;
    }
  }

  /** A request or a limit that removes a range, except for so many of the newest messages. */
  final class Removal {
    private final Range range;
    private final long keep;
    private final long lastAtStart = last();

    /** The stream had no later sequence at the end. */
    private long lastAtEnd = END;

    private long endedAt = END;
    private long confirmedAt = END;

    private Removal(Range range, long keep) {
      this.range = range;
      this.keep = keep;
    }

    /** Whatever its outcome, it takes nothing that is published from now on. */
    void ended() {
      endedAt = Math.min(endedAt, tick());
    }

    void confirmed() {
      ended();
      confirmedAt = endedAt;
    }

    void refused() {
      removals.remove(this);
    }

    private boolean mayTake(Publish message) {
      return range.has(message) && message.sequence <= Math.min(lastAtEnd, published.size()) - keep;
    }

    private boolean hadTaken(Publish message, long time) {
      return confirmedAt < time
          && keep == 0
          && range.has(message)
          && message.sequence <= lastAtStart;
    }
  }

  private final Map<String, Publish> published = new HashMap<>();
  private final NavigableMap<Long, Publish> stored = new TreeMap<>();
  private final List<Removal> removals = new ArrayList<>();
  private long ticks;

  /** A time that is later than all earlier ones. */
  long tick() {
    return ++ticks;
  }

  /** The last sequence that is known. */
  long last() {
    return stored.isEmpty() ? 0 : stored.lastKey();
  }

  /** The last known sequence with a key, or 0. */
  long last(int key) {
    for (Publish message : stored.descendingMap().values()) {
      if (message.key == key) {
        return message.sequence;
      }
    }
    return 0;
  }

  Optional<String> payload(long sequence) {
    return Optional.ofNullable(stored.get(sequence)).map(message -> message.payload);
  }

  /** The key of a known message. */
  int key(long sequence) {
    return stored.get(sequence).key;
  }

  void published(int key, String payload) {
    published.put(payload, new Publish(key, payload, tick(), last()));
  }

  void rejected(String payload) {
    Publish message = published.get(payload);
    message.isRejected = true;
    assertEquals(0, message.sequence, "a rejected message is stored");
  }

  Removal removing(Range range, long keep) {
    Removal removal = new Removal(range, keep);
    removals.add(removal);
    return removal;
  }

  /** Takes a sequence from a PubAck or a read. */
  void stored(long sequence, String payload) {
    Publish message = published.get(payload);
    assertNotNull(message, () -> payload + " was not published to this stream");
    assertFalse(message.isRejected, () -> payload + " was rejected and is stored");
    if (message.sequence == 0) {
      assertTrue(
          sequence > message.predecessor,
          () -> payload + " is not behind a message that was acknowledged earlier");
      assertNull(
          stored.put(sequence, message), () -> payload + " has the sequence of another message");
      message.sequence = sequence;
      message.knownAt = tick();
      for (Removal removal : removals) {
        if (removal.endedAt < message.sentAt) {
          removal.lastAtEnd = Math.min(removal.lastAtEnd, sequence - 1);
        }
      }
    }
    assertEquals(message.sequence, sequence, () -> payload + " is stored twice");
  }

  /** Checks that a request made at a time may find a message in a range. */
  void found(long sequence, Range range, long askedAt) {
    Publish message = stored.get(sequence);
    assertTrue(range.has(message), () -> message.payload + " is not in " + range);
    for (Removal removal : removals) {
      if (removal.hadTaken(message, askedAt)) {
        fail("the removed message " + sequence + " " + message.payload + " is back");
      }
    }
  }

  /** Checks that a request made at a time may find nothing in a range. */
  void foundNone(Range range, long askedAt) {
    if (range.first() <= range.last()) {
      for (Publish message : stored.subMap(range.first(), true, range.last(), true).values()) {
        if (range.has(message) && message.knownAt < askedAt && !mayLack(message)) {
          fail(
              "the acknowledged message "
                  + message.sequence
                  + " "
                  + message.payload
                  + " is missing");
        }
      }
    }
  }

  private boolean mayLack(Publish message) {
    for (Removal removal : removals) {
      if (removal.mayTake(message)) {
        return true;
      }
    }
    return false;
  }

  /** Checks all messages of the stream, given in order. */
  void check(Map<Long, String> messages) {
    messages.forEach(this::stored);
    long now = tick();
    long next = 1;
    for (long sequence : messages.keySet()) {
      found(sequence, Range.of(sequence), now);
      foundNone(new Range(ANY_KEY, next, sequence - 1), now);
      next = sequence + 1;
    }
    foundNone(new Range(ANY_KEY, next, END), now);
  }
}
