package io.natrium.shared.log.format;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * How a record lies in bytes, little-endian, padded to a multiple of 4:
 *
 * <pre>
 *  0  length without padding        4  CRC32C of all behind it, mixed with the key of the store
 *  8  type                          9  flags
 * 10  length of the subject        12  stream
 * 16  sequence                     24  time
 * 32  length of the headers, if there are any
 *     subject, headers, payload
 * </pre>
 *
 * In an index the payload of a message is left out; its length is known from the length of all.
 */
public final class RecordFormat {

  /** Bytes before the subject of a record without headers. */
  public static final int HEADER = 32;

  /** Longest subject in bytes. */
  static final int MAX_SUBJECT = 0xffff;

  /** Most bytes of a record: a payload of 64 MiB with headers and a subject. */
  public static final int MAX_LENGTH = (64 << 20) + (1 << 20);

  private static final int HAS_HEADERS = 1;

  /** Everything behind the fixed part is overwritten; the checksum is that of the fixed part. */
  private static final int ERASED = 2;

  /** The record is compressed or encrypted; see {@link Envelope}. */
  private static final int ENVELOPED = 4;

  private static final RecordType[] TYPES = RecordType.values();
  private static final VarHandle SHORT = view(short[].class);
  private static final VarHandle INT = view(int[].class);
  private static final VarHandle LONG = view(long[].class);

  private RecordFormat() {}

  private static VarHandle view(Class<?> type) {
    return MethodHandles.byteArrayViewVarHandle(type, ByteOrder.LITTLE_ENDIAN);
  }

  public static int getInt(byte[] bytes, int at) {
    return (int) INT.get(bytes, at);
  }

  public static void putInt(byte[] bytes, int at, int value) {
    INT.set(bytes, at, value);
  }

  public static long getLong(byte[] bytes, int at) {
    return (long) LONG.get(bytes, at);
  }

  public static void putLong(byte[] bytes, int at, long value) {
    LONG.set(bytes, at, value);
  }

  /** The next multiple of 4. */
  public static int padded(int length) {
    return length + 3 & ~3;
  }

  /** Bytes that a record takes, without padding. */
  public static int length(Record record) {
    Message message = record.message();
    int headers = message.headerLength();
    long length =
        (long) HEADER
            + (headers == 0 ? 0 : 4 + headers)
            + message.subjectLength()
            + message.payloadLength();
    if (length > MAX_LENGTH || message.subjectLength() > MAX_SUBJECT) {
      throw new IllegalArgumentException("The record is too long: " + length + " bytes");
    }
    return (int) length;
  }

  /** Writes a record without its checksum and returns where it ends, padding included. */
  public static int write(Record record, int length, byte[] into, int at) {
    return write(record, record.type().ordinal(), length, into, at);
  }

  /** Writes a record of a type that only logs know. */
  public static int write(Record record, int type, int length, byte[] into, int at) {
    Message message = record.message();
    byte[] from = message.buffer();
    int headers = message.headerLength();
    int subject = message.subjectLength();
    long stream = record.stream();
    if (stream >>> 32 != 0) {
      throw new IllegalArgumentException("Invalid number of a stream: " + stream);
    }
    putInt(into, at, length);
    into[at + 8] = (byte) type;
    into[at + 9] =
        (byte) ((headers == 0 ? 0 : HAS_HEADERS) | (record.isEnveloped() ? ENVELOPED : 0));
    SHORT.set(into, at + 10, (short) subject);
    putInt(into, at + 12, (int) stream);
    putLong(into, at + 16, record.sequence());
    putLong(into, at + 24, record.time());
    int end = at + HEADER;
    if (headers != 0) {
      putInt(into, end, headers);
      end += 4;
    }
    System.arraycopy(from, message.subjectOffset(), into, end, subject);
    end += subject;
    if (headers != 0) {
      System.arraycopy(from, message.headerOffset(), into, end, headers);
      end += headers;
    }
    System.arraycopy(from, message.payloadOffset(), into, end, message.payloadLength());
    end += message.payloadLength();
    int padded = at + padded(length);
    while (end < padded) {
      into[end++] = 0;
    }
    return end;
  }

  /** Sets the checksum of a record. */
  public static void seal(byte[] bytes, int at, int length, int key, CRC32C crc) {
    putInt(bytes, at + 4, checksum(bytes, at, length, key, crc));
  }

  /** True if the checksum of a record is right. The length has been checked. */
  public static boolean isIntact(byte[] bytes, int at, int length, int key, CRC32C crc) {
    return getInt(bytes, at + 4) == checksum(bytes, at, length, key, crc);
  }

  private static int checksum(byte[] bytes, int at, int length, int key, CRC32C crc) {
    crc.reset();
    crc.update(bytes, at + 8, (isErased(bytes, at) ? HEADER : length) - 8);
    return (int) crc.getValue() ^ key;
  }

  /**
   * The length that a record's content suggests, up to a max: the shortest that fits its checksum,
   * or where the zeros of an erased one end.
   */
  static int findLength(byte[] bytes, int at, int max, int key, CRC32C crc) {
    int length = HEADER;
    if (isErased(bytes, at)) {
      while (length < max && bytes[at + length] == 0) {
        length++;
      }
      return length == max ? max : length & ~3;
    }
    int stored = getInt(bytes, at + 4) ^ key;
    crc.reset();
    crc.update(bytes, at + 8, HEADER - 8);
    while (length < max && (int) crc.getValue() != stored) {
      crc.update(bytes[at + length++]);
    }
    return length;
  }

  /** What the checksums of a store are mixed with: a payload cannot contain an intact record. */
  public static int key(long secret) {
    return (int) (secret ^ secret >>> 32);
  }

  /** Makes the fixed part of a record say that the rest is overwritten. */
  public static void erase(byte[] bytes, int at, int key, CRC32C crc) {
    bytes[at + 9] |= ERASED;
    seal(bytes, at, HEADER, key, crc);
  }

  public static boolean isEnveloped(byte[] bytes, int at) {
    return (bytes[at + 9] & ENVELOPED) != 0;
  }

  public static boolean isErased(byte[] bytes, int at) {
    return (bytes[at + 9] & ERASED) != 0;
  }

  /** True if the lengths of a record fit each other, so that its checksum is worth computing. */
  static boolean isPlausible(byte[] bytes, int at) {
    int length = getInt(bytes, at);
    return isLength(length)
        && HEADER + ((short) SHORT.get(bytes, at + 10) & 0xffff) <= length
        && bytes[at + 8] >= 0
        && (bytes[at + 8] < TYPES.length || CheckpointTypes.contains(bytes[at + 8]));
  }

  /** True if a record may have this length. */
  public static boolean isLength(int length) {
    return length >= HEADER && length <= MAX_LENGTH;
  }

  /** True if the record is a message. */
  public static boolean isMessage(byte[] bytes, int at) {
    return bytes[at + 8] == 0;
  }

  /**
   * Bytes from the beginning of a record to its payload; more than its length if that is damaged.
   */
  public static int payloadAt(byte[] bytes, int at) {
    int subject = (short) SHORT.get(bytes, at + 10) & 0xffff;
    return HEADER + subject + ((bytes[at + 9] & HAS_HEADERS) == 0 ? 0 : 4 + getInt(bytes, at + 32));
  }

  public static long stream(byte[] bytes, int at) {
    return getInt(bytes, at + 12) & 0xffffffffL;
  }

  public static long sequence(byte[] bytes, int at) {
    return getLong(bytes, at + 16);
  }

  static long time(byte[] bytes, int at) {
    return getLong(bytes, at + 24);
  }

  static void readMessage(byte[] bytes, int at, int length, Message into) {
    int subject = (short) SHORT.get(bytes, at + 10) & 0xffff;
    int from = at + HEADER;
    int headers = 0;
    if ((bytes[at + 9] & HAS_HEADERS) != 0) {
      headers = getInt(bytes, from);
      from += 4;
    }
    into.wrap(bytes)
        .subject(from, subject)
        .headers(from + subject, headers)
        .payload(from + subject + headers, at + length - from - subject - headers);
  }

  /** Points a flyweight at an intact record. */
  public static Record read(byte[] bytes, int at, int length, Record into) {
    readMessage(bytes, at, length, into.message());
    return into.set(TYPES[bytes[at + 8]], stream(bytes, at), sequence(bytes, at), time(bytes, at))
        .enveloped(isEnveloped(bytes, at));
  }
}
