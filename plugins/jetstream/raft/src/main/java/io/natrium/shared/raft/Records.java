package io.natrium.shared.raft;

import io.natrium.shared.log.ArrayPool;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Records of one stream in one array: the body of an entry or of a piece of a snapshot. A record
 * has its type (1 byte), the lengths of subject, headers and payload (4 bytes each), sequence and
 * time (8 bytes each), then the three parts. The stream's number is left out, because each server
 * has its own. Belongs to one thread.
 */
public final class Records {

  private static final int HEAD = 29;

  /** Room for the small records that follow the messages of a piece. */
  private static final int SLACK = 4096;

  private static final RecordType[] TYPES = RecordType.values();

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** Null if its arrays are left to the garbage collector. */
  private final @Nullable ArrayPool pool;

  private final int expected;
  private byte[] bytes = Body.EMPTY.bytes;
  private int size;

  /** Begins without records. */
  public Records() {
    this(null, 0);
  }

  /** Begins likewise, and borrows room for the expected bytes with the first record. */
  Records(@Nullable ArrayPool pool, int expected) {
    this.pool = pool;
    this.expected = expected;
  }

  /** Bytes that a record takes in a body. */
  static int length(Record record) {
    Message message = record.message();
    return HEAD + message.subjectLength() + message.headerLength() + message.payloadLength();
  }

  /** Copies a record. */
  public void add(Record record) {
    Message message = record.message();
    int subject = message.subjectLength();
    int headers = message.headerLength();
    int payload = message.payloadLength();
    int length = length(record);
    if (bytes.length - size < length) {
      resize(Math.max(size + length, Math.max(expected, size * 2)));
    }
    bytes[size] = (byte) record.type().ordinal();
    INT.set(bytes, size + 1, subject);
    INT.set(bytes, size + 5, headers);
    INT.set(bytes, size + 9, payload);
    LONG.set(bytes, size + 13, record.sequence());
    LONG.set(bytes, size + 21, record.time());
    size += HEAD;
    copy(message, message.subjectOffset(), subject);
    copy(message, message.headerOffset(), headers);
    copy(message, message.payloadOffset(), payload);
  }

  /** Begins other records, which borrow their arrays from the same pool. */
  public Records another() {
    return new Records(pool, 0);
  }

  /** Moves the records of another body here. */
  public void moveAll(Records other) {
    if (bytes.length - size < other.size) {
      resize(size + other.size + SLACK);
    }
    System.arraycopy(other.bytes, 0, bytes, size, other.size);
    size += other.size;
    other.size = 0;
    other.resize(0);
  }

  private void resize(int least) {
    byte[] former = bytes;
    bytes = pool == null ? new byte[least] : pool.take(least);
    System.arraycopy(former, 0, bytes, 0, size);
    if (pool != null) {
      pool.give(former);
    }
  }

  private void copy(Message from, int offset, int length) {
    if (length > 0) {
      System.arraycopy(from.buffer(), offset, bytes, size, length);
      size += length;
    }
  }

  /** Bytes of the records that were added. */
  public int size() {
    return size;
  }

  /** Returns the records and begins again. They stay in their array if they nearly fill it. */
  Body take() {
    if (size < bytes.length - bytes.length / 8) {
      resize(size);
    }
    Body body = new Body(bytes, size);
    bytes = Body.EMPTY.bytes;
    size = 0;
    return body;
  }

  /**
   * Checks a body from a peer.
   *
   * @throws IllegalArgumentException if it is malformed or has a record that no group replicates
   */
  static void check(Body records) {
    byte[] body = records.bytes;
    for (int at = 0; at < records.length; ) {
      require(records.length - at >= HEAD && body[at] >= 0 && body[at] < TYPES.length);
      require(TYPES[body[at]] != RecordType.GROUP && TYPES[body[at]] != RecordType.STREAM_DELETED);
      int subject = (int) INT.get(body, at + 1);
      int headers = (int) INT.get(body, at + 5);
      int payload = (int) INT.get(body, at + 9);
      long end = (long) at + HEAD + subject + headers + payload;
      require((subject | headers | payload) >= 0 && subject <= 0xffff && end <= records.length);
      at = (int) end;
    }
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("An entry has a malformed record");
    }
  }

  /** Reads the records of a body in order. */
  static final class Cursor {

    private final byte[] body;
    private final int length;
    private final long stream;
    private final Record record = new Record();
    private int at;
    private int ordinal = -1;

    Cursor(Body records, long stream) {
      body = records.bytes;
      length = records.length;
      this.stream = stream;
    }

    /** Goes to the next record; false at the end. */
    boolean next() {
      if (at == length) {
        return false;
      }
      int subject = at + HEAD;
      int headers = subject + (int) INT.get(body, at + 1);
      int payload = headers + (int) INT.get(body, at + 5);
      int end = payload + (int) INT.get(body, at + 9);
      record.set(
          TYPES[body[at]], stream, (long) LONG.get(body, at + 13), (long) LONG.get(body, at + 21));
      record.message().wrap(body).subject(subject, headers - subject);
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
