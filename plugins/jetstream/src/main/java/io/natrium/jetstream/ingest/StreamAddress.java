package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_DOMAIN;
import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_STREAM;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes the publishes that are addressed to one stream: {@code Nats-Expected-Stream} together
 * with {@code Nats-Expected-Domain}, which is a domain or {@code *}. A gateway such as the HTTP
 * plugin adds both to its sender's message, so they are not stored, and the stream answers even
 * with {@code no_ack}. Owner: the shard.
 */
@NullMarked
final class StreamAddress {
  private static final byte[] ANY_DOMAIN = {'*'};
  private static final int EMPTY_HEADERS = "NATS/1.0\r\n\r\n".length();

  private final byte[] name;
  private final byte[] domain;
  private final Message bare = new Message();
  private final ScratchBuffer scratch = new ScratchBuffer();

  StreamAddress(String name, String domain) {
    this.name = name.getBytes(UTF_8);
    this.domain = domain.getBytes(UTF_8);
  }

  static boolean isIn(PublishHeaders headers) {
    return headers.has(EXPECTED_DOMAIN) && headers.has(EXPECTED_STREAM);
  }

  boolean matches(PublishHeaders headers) {
    return headers.is(EXPECTED_STREAM, name)
        && (headers.is(EXPECTED_DOMAIN, ANY_DOMAIN) || headers.is(EXPECTED_DOMAIN, domain));
  }

  /** The message without its address and reply subject, valid until the next call. */
  Message removeFrom(Message message, PublishHeaders headers) {
    byte[] from = message.buffer();
    int subject = message.subjectLength();
    byte[] to = scratch.of(subject + message.headerLength() + message.payloadLength());
    System.arraycopy(from, message.subjectOffset(), to, 0, subject);
    int at = subject;
    int end = message.headerOffset() + message.headerLength();
    int line = message.headerOffset();
    while (line < end) {
      int next = headers.lineEnd(line, end);
      if (!isBetween(headers.offset(EXPECTED_STREAM), line, next)
          && !isBetween(headers.offset(EXPECTED_DOMAIN), line, next)) {
        System.arraycopy(from, line, to, at, next - line);
        at += next - line;
      }
      line = next;
    }
    at = at - subject > EMPTY_HEADERS ? at : subject;
    System.arraycopy(from, message.payloadOffset(), to, at, message.payloadLength());
    return bare.wrap(to)
        .subject(0, subject)
        .headers(subject, at - subject)
        .payload(at, message.payloadLength());
  }

  private static boolean isBetween(int offset, int from, int end) {
    return from <= offset && offset < end;
  }

  /** Lets go of the last message, whose array may be large. */
  void release() {
    bare.wrap(ScratchBuffer.NONE);
  }
}
