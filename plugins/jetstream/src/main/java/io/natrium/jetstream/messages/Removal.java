package io.natrium.jetstream.messages;

import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;

/**
 * Writes and reads records about messages that are gone: whether their data is to be erased, then
 * ranges of sequences, each as the distance to the one before it and its length. A range behind the
 * last message is skipped by the stream. Belongs to one thread.
 */
public final class Removal {

  private static final Packed ENDED = new Packed(new byte[0], 0, 0);

  private final Packed packed = new Packed();
  private Packed read = ENDED;
  private long end;
  private long from;
  private long to;
  private boolean erases;

  /** Begins a record. */
  public Removal begin() {
    return begin(false);
  }

  /** Begins a record of messages whose data is to be erased or not. */
  public Removal begin(boolean erase) {
    packed.clear();
    packed.put(erase ? 1 : 0);
    end = 0;
    from = 0;
    to = -1;
    return this;
  }

  /** Adds sequences from one to another, ascending. */
  public Removal add(long first, long last) {
    if (first == to + 1) {
      to = last;
      return this;
    }
    writeRange();
    from = first;
    to = last;
    return this;
  }

  private void writeRange() {
    if (to >= from) {
      packed.put(from - end);
      packed.put(to - from);
      end = to;
    }
  }

  /** Makes the record, valid until the next one begins. */
  public Record finish(Record into, long stream, long ticket, long time) {
    writeRange();
    into.set(RecordType.REMOVED, stream, ticket, time);
    into.message().wrap(packed.bytes()).subject(0, 0).headers(0, 0).payload(0, packed.position());
    return into;
  }

  /**
   * Makes the record of a message that is not stored because no consumer wants it. The message's id
   * takes the place of the headers, so that replicas and recoveries learn it.
   */
  public Record finishSkipped(
      Record into, long stream, long time, byte[] id, int from, int length) {
    int end = finish(into, stream, 0, time).message().payloadLength();
    packed.putRaw(id, from, length);
    into.message().wrap(packed.bytes()).subject(0, 0).headers(end, length).payload(0, end);
    return into;
  }

  /** Begins to read a record. */
  public Removal read(Record record) {
    Message message = record.message();
    read = new Packed(message.buffer(), message.payloadOffset(), message.payloadLength());
    erases = read.get() == 1;
    end = 0;
    return this;
  }

  /** Whether the data is to be erased. */
  public boolean erases() {
    return erases;
  }

  /** Goes to the next range; false at the end. */
  public boolean next() {
    if (!read.hasMore()) {
      read = ENDED; // or an idle stream would keep the batch of its last removal
      return false;
    }
    from = end + read.get();
    to = from + read.get();
    end = to;
    return true;
  }

  /** The first sequence of the range. */
  public long from() {
    return from;
  }

  /** The last sequence of the range. */
  public long to() {
    return to;
  }
}
