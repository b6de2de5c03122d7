package io.natrium.tools.migrate.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A message of a stream.
 *
 * @param time in ns since 1970
 * @param content the header block and the payload
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
public record StoredMessage(
    long sequence, long time, byte[] subject, byte[] content, int headerLength) {
  /** The length of a header block without a header. */
  public static final int EMPTY_HEADERS = "NATS/1.0\r\n\r\n".length();

  /** Reads the answer to a get. */
  public static StoredMessage of(JsonObject answer) {
    Stored found = Stored.in(answer);
    Message message = found.message();
    byte[] content =
        Arrays.copyOf(found.headers(), message.headerLength() + message.payloadLength());
    System.arraycopy(
        message.buffer(),
        message.payloadOffset(),
        content,
        message.headerLength(),
        message.payloadLength());
    return new StoredMessage(
        found.sequence(),
        nanos(found.time()),
        message.subject().getBytes(UTF_8),
        content,
        message.headerLength());
  }

  /** Reads a time of RFC 3339. {@code Instant.parse} would take longer than the rest of a get. */
  public static long nanos(String time) {
    if (!time.endsWith("Z")) {
      return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(time));
    }
    long day =
        LocalDate.of(digits(time, 0, 4), digits(time, 5, 7), digits(time, 8, 10)).toEpochDay();
    long nanos =
        ((day * 24 + digits(time, 11, 13)) * 60 + digits(time, 14, 16)) * 60 + digits(time, 17, 19);
    for (int at = 20; at < 29; at++) {
      nanos = nanos * 10 + (at < time.length() - 1 ? time.charAt(at) - '0' : 0);
    }
    return nanos;
  }

  private static int digits(String text, int from, int to) {
    return Integer.parseInt(text, from, to, 10);
  }

  public int size() {
    return subject.length + content.length;
  }

  /** Whether a server has added it when the last message of a subject expired. */
  public boolean isMarker() {
    return content.length == headerLength
        && new String(content, ISO_8859_1).contains("\r\nNats-Marker-Reason: MaxAge\r\n");
  }

  public boolean hasHeader(String name) {
    return new String(content, 0, headerLength, ISO_8859_1).contains("\r\n" + name + ':');
  }

  /** The first value of a header; empty if it has none. */
  public String header(String name) {
    String block = new String(content, 0, headerLength, ISO_8859_1);
    int line = block.indexOf("\r\n" + name + ':');
    int start = line + name.length() + 3;
    return line < 0
        ? ""
        : block.substring(start, Math.max(start, block.indexOf('\r', start))).strip();
  }

  /** The atomic batch that it is part of; empty for none. */
  public String batch() {
    return headerLength == 0 ? "" : header("Nats-Batch-Id");
  }

  /** Whether the next sequence belongs to the same atomic batch. */
  public boolean continuesBatch() {
    return !batch().isEmpty() && !hasHeader("Nats-Batch-Commit");
  }

  /** The checksum that the target computes for its copy. */
  public int checksum() {
    CRC32C crc = new CRC32C();
    crc.update(subject);
    crc.update(' ');
    crc.update(content, 0, headerLength == EMPTY_HEADERS ? 0 : headerLength);
    crc.update(' ');
    crc.update(content, headerLength, content.length - headerLength);
    return (int) crc.getValue();
  }
}
