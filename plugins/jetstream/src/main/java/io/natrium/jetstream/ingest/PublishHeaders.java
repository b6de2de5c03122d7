package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Wire;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Finds the headers for the stream in a message, in one pass and without an object for each. Of a
 * header that is there twice the first counts. Belongs to one thread.
 */
public final class PublishHeaders {

  /** What {@link #ttl} gives for a message that never expires. */
  public static final long NEVER = -1;

  /** What {@link #ttl} gives for a time that is invalid. */
  static final long INVALID = -2;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;
  private static final PublishHeader[] ALL = PublishHeader.values();
  private static final PublishHeader[][] BY_LENGTH = byLength();
  private static final byte[] VERSION = Wire.HEADER_VERSION.getBytes(US_ASCII);
  private static final byte[] SUBJECT_ONLY = "sub".getBytes(US_ASCII);
  private static final byte[] EVERYTHING = "all".getBytes(US_ASCII);
  private static final byte[] DELETE = "DEL".getBytes(US_ASCII);
  private static final byte[] PURGE = "PURGE".getBytes(US_ASCII);

  /** Stands for both arrays until a header is found. Each stream has six readers, most idle. */
  private static final int[] UNUSED = new int[ALL.length];

  private int[] offsets = UNUSED;
  private int[] lengths = UNUSED;
  private byte[] bytes = {};
  private int found;

  private static PublishHeader[][] byLength() {
    PublishHeader[][] byLength = new PublishHeader[64][0];
    for (PublishHeader header : ALL) {
      PublishHeader[] others = byLength[header.name.length];
      PublishHeader[] all = Arrays.copyOf(others, others.length + 1);
      all[others.length] = header;
      byLength[header.name.length] = all;
    }
    return byLength;
  }

  /** Reads the headers of a message. */
  public PublishHeaders read(Message message) {
    found = 0;
    bytes = message.buffer();
    int end = message.headerOffset() + message.headerLength();
    int at = message.headerLength() == 0 ? end : lineEnd(message.headerOffset(), end);
    while (at < end) {
      int next = lineEnd(at, end);
      if (bytes[at] == 'N' || bytes[at] == 'K') {
        readLine(at, next);
      }
      at = next;
    }
    return this;
  }

  /** Lets go of the last message, whose array may be large. */
  public void release() {
    found = 0;
    bytes = ScratchBuffer.NONE;
  }

  /** Where the next line begins. */
  int lineEnd(int from, int end) {
    int at = from;
    do {
      at = indexOf('\n', at + 1, end);
    } while (at < end && bytes[at - 1] != '\r');
    return Math.min(at + 1, end);
  }

  /** Finds a character, eight bytes at a time; {@code end} if it is not there. */
  private int indexOf(char wanted, int from, int end) {
    int at = from;
    while (at < end && at <= bytes.length - Long.BYTES) {
      long word = (long) WORDS.get(bytes, at) ^ wanted * EACH_BYTE;
      long zeros = (word - EACH_BYTE) & ~word & (EACH_BYTE << 7);
      if (zeros != 0) {
        return Math.min(end, at + Long.numberOfTrailingZeros(zeros) / Byte.SIZE);
      }
      at += Long.BYTES;
    }
    while (at < end && bytes[at] != wanted) {
      at++;
    }
    return Math.min(at, end);
  }

  private void readLine(int from, int end) {
    int colon = indexOf(':', from, end);
    int length = colon - from;
    if (colon == end || length >= BY_LENGTH.length) {
      return;
    }
    for (PublishHeader header : BY_LENGTH[length]) {
      int number = header.ordinal();
      if ((found & 1 << number) == 0 && Arrays.equals(header.name, 0, length, bytes, from, colon)) {
        int start = colon + 1;
        while (start < end && bytes[start] == ' ') {
          start++;
        }
        found |= 1 << number;
        if (offsets == UNUSED) {
          offsets = new int[ALL.length];
          lengths = new int[ALL.length];
        }
        offsets[number] = start;
        lengths[number] = Math.max(0, end - 2 - start);
        return;
      }
    }
  }

  /** The array that the values lie in. Borrowed as the message is. */
  public byte[] bytes() {
    return bytes;
  }

  /** True if none of the headers is there. */
  boolean isEmpty() {
    return found == 0;
  }

  /** True if a header is there and not empty. */
  public boolean has(PublishHeader header) {
    return (found & 1 << header.ordinal()) != 0 && lengths[header.ordinal()] > 0;
  }

  /** True if a header is there, if only with nothing behind its name. */
  boolean isThere(PublishHeader header) {
    return (found & 1 << header.ordinal()) != 0;
  }

  /** Where the value begins in the buffer of the message. */
  public int offset(PublishHeader header) {
    return offsets[header.ordinal()];
  }

  /** Length of the value, 0 if the header is not there. */
  public int length(PublishHeader header) {
    return has(header) ? lengths[header.ordinal()] : 0;
  }

  /** The headers of the message without one of them, from the block that was read. */
  byte[] without(PublishHeader header, Message message) {
    int from = offset(header);
    while (bytes[from - 1] != '\n') {
      from--;
    }
    int end = lineEnd(offset(header), message.headerOffset() + message.headerLength());
    int start = message.headerOffset();
    byte[] rest = new byte[message.headerLength() - (end - from)];
    System.arraycopy(bytes, start, rest, 0, from - start);
    System.arraycopy(bytes, end, rest, from - start, rest.length - (from - start));
    return rest;
  }

  /** The headers of a message whose first line has a status, without that; else null. */
  static byte[] withoutStatus(Message message) {
    int start = message.headerOffset() + VERSION.length;
    int end = message.headerOffset() + message.headerLength();
    byte[] from = message.buffer();
    if (start >= end || from[start] == '\r') {
      return null;
    }
    while (from[start] != '\r') {
      start++;
    }
    boolean isAll = end - start <= 4;
    byte[] rest = isAll ? new byte[0] : Arrays.copyOf(VERSION, VERSION.length + end - start);
    System.arraycopy(
        from, start, rest, rest.length - (isAll ? 0 : end - start), isAll ? 0 : end - start);
    return rest;
  }

  /** The value as text, empty if the header is not there. */
  public String text(PublishHeader header) {
    return has(header) ? new String(bytes, offset(header), length(header), UTF_8) : "";
  }

  /** Whether the value is a text. */
  boolean is(PublishHeader header, byte[] value) {
    int from = offset(header);
    return has(header) && Arrays.equals(bytes, from, from + length(header), value, 0, value.length);
  }

  /** The value as a number; -1 if it is none. */
  long number(PublishHeader header) {
    int from = offset(header);
    int length = length(header);
    if (length == 0 || length > 19) {
      return -1;
    }
    long number = 0;
    for (int at = from; at < from + length; at++) {
      if (bytes[at] < '0' || bytes[at] > '9') {
        return -1;
      }
      number = number * 10 + bytes[at] - '0';
    }
    return Math.max(-1, number); // 19 digits may overflow
  }

  /** True if the message replaces those of its subject. */
  public boolean rollsUpSubject() {
    return is(PublishHeader.ROLLUP, SUBJECT_ONLY);
  }

  /** True if the message replaces all others. */
  boolean rollsUpAll() {
    return is(PublishHeader.ROLLUP, EVERYTHING);
  }

  /** True if the message says that there is nothing on its subject any more. */
  public boolean isMarker() {
    return has(PublishHeader.MARKER_REASON) || is(PublishHeader.KV_OPERATION, PURGE);
  }

  /** True if clients take the message for the end of a key, with its history or without. */
  boolean deletesKey() {
    return isMarker() || is(PublishHeader.KV_OPERATION, DELETE);
  }

  /**
   * How long the message lives, in seconds; 0 if it does not say, {@link #NEVER} or {@link
   * #INVALID}.
   */
  public long ttl() {
    return ttl(PublishHeader.TTL);
  }

  /** A time to live that one of the headers says, likewise. */
  long ttl(PublishHeader header) {
    if (!has(header)) {
      return 0;
    }
    long seconds = number(header);
    if (seconds >= 0) {
      return seconds == 0 ? INVALID : seconds;
    }
    String text = text(header);
    if (text.equalsIgnoreCase("never")) {
      return NEVER;
    }
    try {
      long parsed = GoDuration.parse(text).getSeconds();
      return parsed < 1 ? INVALID : parsed;
    } catch (IllegalArgumentException e) {
      return INVALID;
    }
  }
}
