package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Wire;
import java.util.Arrays;

/**
 * A header block that is made of another one: without the lines that tell a stream what to do, and
 * with others. Used again for the next one. Belongs to one thread.
 */
final class HeaderLines {

  /** Beginnings of the lines that a stream obeys, and that mean nothing to another stream. */
  private static final byte[][] CONTROL =
      bytes(
          "Nats-Expected-",
          "Nats-Batch-",
          "Nats-Schedule",
          "Nats-Rollup:",
          "Nats-TTL:",
          "Nats-Incr:",
          "Nats-Counter-Sources:",
          "Nats-Stream-Source:",
          "Nats-Required-Api-Level:");

  private static final byte[] ID = "Nats-Msg-Id:".getBytes(US_ASCII);
  private static final byte[] VERSION = (Wire.HEADER_VERSION + "\r\n").getBytes(US_ASCII);

  private static final int ROOM = 512;

  private byte[] lines = {}; // most streams never need any
  private int end;

  private static byte[][] bytes(String... texts) {
    return Arrays.stream(texts).map(text -> text.getBytes(US_ASCII)).toArray(byte[][]::new);
  }

  /**
   * Begins with the headers of a message that say nothing to a stream.
   *
   * @param withId whether the id of the message stays
   */
  HeaderLines begin(Message message, boolean withId) {
    end = 0;
    put(VERSION, 0, VERSION.length);
    byte[] from = message.buffer();
    int at = message.headerOffset();
    int last = at + message.headerLength() - 2;
    for (int next = lineEnd(from, at, last); next < last; ) {
      at = next;
      next = lineEnd(from, at, last);
      if (!isControl(from, at, next) && (withId || !begins(from, at, next, ID))) {
        put(from, at, next - at);
      }
    }
    return this;
  }

  private static int lineEnd(byte[] bytes, int from, int end) {
    int at = from;
    while (at < end && bytes[at] != '\n') {
      at++;
    }
    return Math.min(at + 1, end);
  }

  private static boolean isControl(byte[] bytes, int from, int to) {
    for (byte[] start : CONTROL) {
      if (begins(bytes, from, to, start)) {
        return true;
      }
    }
    return false;
  }

  private static boolean begins(byte[] bytes, int from, int to, byte[] start) {
    return bytes[from] == 'N'
        && to - from > start.length
        && Arrays.equals(bytes, from, from + start.length, start, 0, start.length);
  }

  private void put(byte[] from, int offset, int length) {
    room(length);
    System.arraycopy(from, offset, lines, end, length);
    end += length;
  }

  private void room(int length) {
    if (lines.length - end < length) {
      lines = Arrays.copyOf(lines, Math.max(end + length, Math.max(ROOM, lines.length * 2)));
    }
  }

  /**
   * Adds a header.
   *
   * @param name with a colon and a blank
   */
  HeaderLines add(byte[] name, byte[] value, int offset, int length) {
    put(name, 0, name.length);
    put(value, offset, length);
    return endLine();
  }

  /** Adds a header with a number. */
  HeaderLines add(byte[] name, long value) {
    put(name, 0, name.length);
    room(20);
    end = Answer.putNumber(lines, end, value);
    return endLine();
  }

  /** Adds a header with a time in ns since 1970. */
  HeaderLines addTime(byte[] name, long time) {
    put(name, 0, name.length);
    room(Timestamp.LENGTH);
    end = Timestamp.put(lines, end, time);
    return endLine();
  }

  private HeaderLines endLine() {
    room(2);
    lines[end++] = '\r';
    lines[end++] = '\n';
    return this;
  }

  /** Ends the block. */
  HeaderLines end() {
    return endLine();
  }

  /** Has the block from its beginning, until the next one begins. */
  byte[] bytes() {
    return lines;
  }

  /** Length of the block. */
  int length() {
    return end;
  }

  /** Ends the life of the block, and frees the memory of a long one. */
  void release() {
    if (lines.length > 2 * ROOM) {
      lines = new byte[ROOM];
    }
  }
}
