package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_ADDRESS;
import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_STREAM;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes the publishes that are addressed to one stream: {@code Nats-Expected-Address} is its
 * name, optionally with a dot and its domain. The HTTP plugin adds that to its sender's message,
 * and {@code Nats-Expected-Stream} for other servers. So neither is stored, and the stream answers
 * even with {@code no_ack}. Owner: the shard.
 */
@NullMarked
final class StreamAddress {

  private static final int EMPTY_HEADERS = "NATS/1.0\r\n\r\n".length();

  private final byte[] name;
  private final byte[] inDomain;

  StreamAddress(String name, String domain) {
    this.name = name.getBytes(UTF_8);
    inDomain = (name + '.' + domain).getBytes(UTF_8);
  }

  static boolean isIn(PublishHeaders headers) {
    return headers.has(EXPECTED_ADDRESS);
  }

  boolean matches(PublishHeaders headers) {
    return (headers.is(EXPECTED_ADDRESS, name) || headers.is(EXPECTED_ADDRESS, inDomain))
        && (!headers.has(EXPECTED_STREAM) || headers.is(EXPECTED_STREAM, name));
  }

  /** The message without its address and reply subject, in a buffer. */
  Message removeFrom(Message message, PublishHeaders headers, ScratchBuffer scratch) {
    byte[] from = message.buffer();
    int subject = message.subjectLength();
    Message bare = scratch.of(subject + message.headerLength() + message.payloadLength());
    byte[] to = bare.buffer();
    System.arraycopy(from, message.subjectOffset(), to, 0, subject);
    int at = subject;
    int end = message.headerOffset() + message.headerLength();
    int line = message.headerOffset();
    while (line < end) {
      int next = headers.lineEnd(line, end);
      if (!isBetween(headers, EXPECTED_STREAM, line, next)
          && !isBetween(headers, EXPECTED_ADDRESS, line, next)) {
        System.arraycopy(from, line, to, at, next - line);
        at += next - line;
      }
      line = next;
    }
    at = at - subject > EMPTY_HEADERS ? at : subject;
    System.arraycopy(from, message.payloadOffset(), to, at, message.payloadLength());
    return bare.subject(0, subject)
        .headers(subject, at - subject)
        .payload(at, message.payloadLength());
  }

  private static boolean isBetween(
      PublishHeaders headers, PublishHeader header, int from, int end) {
    return headers.has(header) && from <= headers.offset(header) && headers.offset(header) < end;
  }
}
