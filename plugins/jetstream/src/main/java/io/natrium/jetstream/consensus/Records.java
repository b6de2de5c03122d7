package io.natrium.jetstream.consensus;

import io.natrium.jetstream.store.Record;
import io.natrium.jetstream.store.RecordType;
import io.natrium.spi.session.Message;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Records of one stream in one array: the body of an entry or of a piece of a snapshot. A record
 * has its type (1 byte), the lengths of subject, headers and payload (4 bytes each), sequence and
 * time (8 bytes each), then the three parts. The stream's number is left out, because each server
 * has its own. Belongs to one thread.
 */
public final class Records {

  static final byte[] NONE = {};

  private static final int HEAD = 29;
  private static final RecordType[] TYPES = RecordType.values();

  private ByteBuffer buffer = ByteBuffer.wrap(NONE);

  /** Copies a record. */
  public void add(Record record) {
    Message message = record.message();
    int subject = message.subjectLength();
    int headers = message.headerLength();
    int payload = message.payloadLength();
    int length = HEAD + subject + headers + payload;
    if (buffer.remaining() < length) {
      buffer = ByteBuffer.allocate(Math.max(size() + length, size() * 2)).put(buffer.flip());
    }
    buffer.put((byte) record.type().ordinal()).putInt(subject).putInt(headers).putInt(payload);
    buffer.putLong(record.sequence()).putLong(record.time());
    buffer.put(message.buffer(), message.subjectOffset(), subject);
    if (headers > 0) {
      buffer.put(message.buffer(), message.headerOffset(), headers);
    }
    buffer.put(message.buffer(), message.payloadOffset(), payload);
  }

  /** Bytes of the records that were added. */
  public int size() {
    return buffer.position();
  }

  /** Returns the records and begins anew. */
  byte[] take() {
    byte[] body = Arrays.copyOf(buffer.array(), size());
    buffer.clear();
    return body;
  }

  /** Frees the buffer if it is empty. */
  void trim() {
    if (size() == 0 && buffer.capacity() > 0) {
      buffer = ByteBuffer.wrap(NONE);
    }
  }

  /**
   * Checks a body from a peer and returns it.
   *
   * @throws IllegalArgumentException if it is malformed or has a record that no group replicates
   */
  static byte[] checked(byte[] body) {
    ByteBuffer from = ByteBuffer.wrap(body);
    for (int at = 0; at < body.length; ) {
      require(body.length - at >= HEAD && body[at] >= 0 && body[at] < TYPES.length);
      require(TYPES[body[at]] != RecordType.GROUP && TYPES[body[at]] != RecordType.STREAM_DELETED);
      int subject = from.getInt(at + 1);
      int headers = from.getInt(at + 5);
      int payload = from.getInt(at + 9);
      long end = (long) at + HEAD + subject + headers + payload;
      require((subject | headers | payload) >= 0 && subject <= 0xffff && end <= body.length);
      at = (int) end;
    }
    return body;
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("An entry has a malformed record");
    }
  }

  /** Reads the records of a body in order. */
  static final class Cursor {

    private final ByteBuffer from;
    private final long stream;
    private final Record record = new Record();
    private int at;
    private int ordinal = -1;

    Cursor(byte[] body, long stream) {
      from = ByteBuffer.wrap(body);
      this.stream = stream;
    }

    /** Goes to the next record; false at the end. */
    boolean next() {
      if (at == from.capacity()) {
        return false;
      }
      int subject = at + HEAD;
      int headers = subject + from.getInt(at + 1);
      int payload = headers + from.getInt(at + 5);
      int end = payload + from.getInt(at + 9);
      record.set(TYPES[from.get(at)], stream, from.getLong(at + 13), from.getLong(at + 21));
      record.message().wrap(from.array()).subject(subject, headers - subject);
      record.message().headers(headers, payload - headers).payload(payload, end - payload);
      at = end;
      ordinal++;
      return true;
    }

    Record record() {
      return record;
    }

    boolean isMessage() {
      return record.type() == RecordType.MESSAGE;
    }

    /** How many records come before this one. */
    int ordinal() {
      return ordinal;
    }
  }
}
