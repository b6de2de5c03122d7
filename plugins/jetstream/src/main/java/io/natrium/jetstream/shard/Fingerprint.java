package io.natrium.jetstream.shard;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** Recognizes the copies of one message that have reached two servers. Thread: any. */
@NullMarked
final class Fingerprint {

  /** The first line, and the headers that a server may change for each link. */
  private static final Pattern OF_HOP = Pattern.compile("(?i)NATS/1\\.0|Nats-Trace-|traceparent:");

  private final CRC32 low = new CRC32();
  private final CRC32C high = new CRC32C();

  private Fingerprint() {}

  /** Two different polynomials make a checksum of 64 bits. */
  static long of(Message message) {
    Fingerprint sum = new Fingerprint();
    sum.add(message.buffer(), message.subjectOffset(), message.subjectLength());
    sum.add(message.buffer(), message.replyOffset(), message.replyLength());
    if (message.headerLength() > 0) {
      HeaderBlock.of(message).lines().forEach(sum::addHeader);
    }
    sum.add(message.buffer(), message.payloadOffset(), message.payloadLength());
    return sum.high.getValue() << Integer.SIZE | sum.low.getValue();
  }

  private void addHeader(String line) {
    if (!line.isEmpty() && !OF_HOP.matcher(line).lookingAt()) {
      byte[] bytes = line.getBytes(UTF_8);
      add(bytes, 0, bytes.length);
    }
  }

  private void add(byte[] bytes, int offset, int length) {
    low.update(bytes, offset, length);
    low.update('\n');
    high.update(bytes, offset, length);
    high.update('\n');
  }
}
