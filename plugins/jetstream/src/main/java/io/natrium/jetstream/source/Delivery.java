package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/**
 * Reads what the reply subject of a delivered message says: {@code
 * $JS.ACK.STREAM.CONSUMER.deliveries.sequence.number.time.pending}, or with the domain and the hash
 * of the account before the stream. Used again for each message. Belongs to one thread.
 */
final class Delivery {

  private static final byte[] PREFIX = "$JS.ACK.".getBytes(US_ASCII);
  private static final int TOKENS = 9;
  private static final int TOKENS_WITH_DOMAIN = 11;

  private final int[] starts = new int[16];
  private byte[] bytes = {};
  private int first;

  /** Reads the reply subject; false if it is of no delivery. */
  boolean read(Message message) {
    bytes = message.buffer();
    int from = message.replyOffset();
    int to = from + message.replyLength();
    if (message.replyLength() < PREFIX.length
        || !Arrays.equals(bytes, from, from + PREFIX.length, PREFIX, 0, PREFIX.length)) {
      return false;
    }
    int tokens = 0;
    starts[tokens++] = from;
    for (int at = from; at < to && tokens < starts.length - 1; at++) {
      if (bytes[at] == '.') {
        starts[tokens++] = at + 1;
      }
    }
    starts[tokens] = to + 1;
    first = tokens >= TOKENS_WITH_DOMAIN ? 4 : 2;
    return tokens == TOKENS || tokens >= TOKENS_WITH_DOMAIN;
  }

  /** Lets go of the last message, whose array may be large. */
  void release() {
    bytes = ScratchBuffer.NONE;
  }

  /** Whether a consumer delivered the message. */
  boolean isOf(byte[] consumer) {
    int token = first + 1;
    return Arrays.equals(bytes, starts[token], starts[token + 1] - 1, consumer, 0, consumer.length);
  }

  private long number(int token) {
    long number = 0;
    for (int at = starts[first + token]; at < starts[first + token + 1] - 1; at++) {
      number = number * 10 + bytes[at] - '0';
    }
    return number;
  }

  /** How often the message was delivered, with this time. */
  long deliveries() {
    return number(2);
  }

  /** The sequence of the message in its stream. */
  long sequence() {
    return number(3);
  }

  /** The number of the delivery. */
  long number() {
    return number(4);
  }

  /** When the message was stored, in ns since 1970. */
  long time() {
    return number(5);
  }

  /** How many messages are still to come. */
  long pending() {
    return number(6);
  }
}
