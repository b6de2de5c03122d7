package io.natrium.jetstream.consumer.protocol;

import io.natrium.jetstream.ingest.ByteKey;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;

/**
 * The consumer that the subject of a message names, and the delivery that it is about. A flyweight:
 * it is pointed at one message after another. Owned by one thread.
 */
public final class ConsumerAddress {

  private static final int MOST_TOKENS = 16;
  private static final int SHORT_ACK = 9;
  private static final int LONG_ACK = 11;
  private static final int SHORT_FLOW = 5;
  private static final int LONG_FLOW = 7;
  private static final int REQUEST = 7;

  private final int[] ends = new int[MOST_TOKENS];
  private final long[] numbers = new long[ConsumerMark.NUMBERS];
  private final ByteKey consumer = new ByteKey();
  private byte[] bytes = {};
  private int start;
  private int count;
  private long mark;

  public ByteKey consumer() {
    return consumer;
  }

  /** How often the message was delivered. */
  public int deliveries() {
    return (int) Math.min(Integer.MAX_VALUE, numbers[0]);
  }

  /** Sequence of the message, 0 if the subject has no such number. */
  public long sequence() {
    return numbers[1];
  }

  /** Number of the delivery. */
  public long number() {
    return numbers[2];
  }

  /** When the message was stored, in ns since 1970; 0 if the subject does not say. */
  public long time() {
    return numbers[3];
  }

  /** The {@link ConsumerMark} of an acknowledgement. */
  public long mark() {
    return mark;
  }

  /**
   * Reads {@code $JS.ACK.STREAM.CONSUMER.deliveries.sequence.number.time.pending}, where domain and
   * account may stand before the stream, and more behind it all.
   *
   * @return false if it is no such subject
   */
  public boolean acknowledgement(Message message) {
    split(message);
    if (count != SHORT_ACK && count < LONG_ACK) {
      return false;
    }
    int first = count == SHORT_ACK ? 4 : 6;
    mark = ConsumerMark.NONE;
    for (int index = 0; index < numbers.length; index++) {
      read(index, first + index);
    }
    return name(first - 1);
  }

  /** Reads {@code $JS.FC.STREAM.CONSUMER.question}, likewise. */
  public boolean flowControl(Message message) {
    split(message);
    return count == SHORT_FLOW && name(3) || count == LONG_FLOW && name(5);
  }

  /** Reads {@code $JS.API.CONSUMER.MSG.NEXT.STREAM.CONSUMER}. */
  public boolean request(Message message) {
    split(message);
    return count == REQUEST && name(6);
  }

  private void split(Message message) {
    if (bytes != message.buffer()) { // saves the write barrier
      bytes = message.buffer();
    }
    start = message.subjectOffset();
    int end = start + message.subjectLength();
    count = 0;
    for (int at = start; at <= end && count < MOST_TOKENS; at++) {
      at = Subjects.tokenEnd(bytes, at, end);
      ends[count++] = at;
    }
  }

  private boolean name(int token) {
    consumer.set(bytes, from(token), ends[token]);
    return true;
  }

  private int from(int token) {
    return token == 0 ? start : ends[token - 1] + 1;
  }

  /** Reads a number, 0 if it is none, and adds its leading zeros to the mark. */
  private void read(int index, int token) {
    int first = from(token);
    int end = ends[token];
    int at = first;
    while (at + 1 < end && bytes[at] == '0') {
      at++;
    }
    mark += ConsumerMark.withZeros(at - first, index);
    boolean isNumber = end - at <= 19;
    long value = 0;
    for (; at < end; at++) {
      int digit = bytes[at] - '0';
      isNumber &= digit >= 0 && digit <= 9;
      value = value * 10 + digit;
    }
    numbers[index] = isNumber ? Math.max(0, value) : 0; // 19 digits may overflow
  }
}
