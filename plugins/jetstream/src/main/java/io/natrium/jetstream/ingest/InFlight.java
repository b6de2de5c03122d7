package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.messages.StreamMessages;
import java.util.Arrays;

/**
 * The messages of a stream that are decided and not in effect yet, and what the next one gets.
 * Owner: the shard.
 */
public final class InFlight {

  private static final int FIRST_ROOM = 8;

  private final StreamMessages messages;
  private final SubjectIndex subjects;
  private long next = 1;

  /** Subjects of the messages, in order, as a ring. */
  private int[] flying = new int[FIRST_ROOM];

  private int from;
  private int count;
  private long bytes;

  /** The id of the last message, in flight or not. */
  private byte[] lastId = {};

  private int lastIdLength;

  InFlight(StreamMessages messages) {
    this.messages = messages;
    subjects = messages.subjects();
  }

  /** The sequence that the next message gets. */
  public long next() {
    return next;
  }

  /** Gives the next sequence away. */
  long take() {
    return next++;
  }

  /** Goes on behind a sequence that was skipped. */
  public void skipTo(long last) {
    next = Math.max(next, last + 1);
  }

  /** How many messages there are. */
  int count() {
    return count;
  }

  /** Their bytes as the limits count them. */
  public long bytes() {
    return bytes;
  }

  /** Whether there is anything, if only a sequence that is to be skipped. */
  public boolean isBusy() {
    return count > 0 || next != messages.lastSequence() + 1;
  }

  /** The id of the last message, empty if it had none. */
  String lastId() {
    return new String(lastId, 0, lastIdLength, UTF_8);
  }

  /** Takes the id of the last message; length 0 for none. */
  void lastId(byte[] from, int offset, int length) {
    lastIdLength = length;
    if (lastId.length < length) {
      lastId = new byte[length * 2];
    }
    System.arraycopy(from, offset, lastId, 0, length);
  }

  /** The last one with a chosen subject, 0 for none. It may skip those before a sequence. */
  long last(MessageIndex.Choice choice, long since) {
    for (int at = count - 1; at >= Math.max(0, count - (next - since)); at--) {
      int subject = flying[from + at & flying.length - 1];
      if (choice.chooses(subject)) {
        return subjects.latest(subject);
      }
    }
    return 0;
  }

  /** Adds a message. */
  void add(int subject, long sequence, long size) {
    subjects.sent(subject, sequence);
    if (count == flying.length) {
      int[] more = new int[count * 2];
      int tail = count - from;
      System.arraycopy(flying, from, more, 0, tail);
      System.arraycopy(flying, 0, more, tail, from);
      flying = more;
      from = 0;
    }
    flying[from + count & flying.length - 1] = subject;
    count++;
    bytes += size;
  }

  /** The subject of the message that is applied now, {@link SubjectIndex#NONE} at a recovery. */
  public int land(long size) {
    if (count == 0) {
      return SubjectIndex.NONE;
    }
    int subject = flying[from];
    from = from + 1 & flying.length - 1;
    count--;
    bytes -= size;
    return subject;
  }

  /** Bytes of heap that bursts have added to the ring. */
  long memory() {
    return (long) Integer.BYTES * (flying.length - FIRST_ROOM);
  }

  /** Nothing of it was stored: goes on from what the stream has. */
  void reset(byte[] id) {
    while (count > 0) {
      int subject = land(0);
      subjects.landed(subject);
      subjects.tidy(subject);
    }
    messages.timeline().reset(messages.lastSequence(), messages.lastTime());
    bytes = 0;
    next = messages.lastSequence() + 1;
    lastId = Arrays.copyOf(id, Math.max(1, id.length));
    lastIdLength = id.length;
  }
}
