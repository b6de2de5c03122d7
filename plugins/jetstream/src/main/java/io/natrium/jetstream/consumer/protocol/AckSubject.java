package io.natrium.jetstream.consumer.protocol;

import java.util.Arrays;

/**
 * Writes the reply subjects of delivered messages, which say all about the delivery: {@code
 * $JS.ACK.STREAM.CONSUMER.deliveries.sequence.number.time.pending}. Used again for each message.
 * Owned by the consumer.
 */
public final class AckSubject {

  private static final int NUMBERS = ConsumerMark.NUMBERS * 20 + ConsumerMark.ZEROS;

  /** The digits of all numbers below 100. */
  private static final byte[] PAIRS = new byte[200];

  static {
    for (int i = 0; i < 100; i++) {
      PAIRS[2 * i] = (byte) ('0' + i / 10);
      PAIRS[2 * i + 1] = (byte) ('0' + i % 10);
    }
  }

  private static final int SECOND = 1_000_000_000;
  private static final int NANO_DIGITS = 9;

  private final int prefix;
  private final long mark;
  private final byte[] bytes;
  private int length;

  /** What is written: for the next message mostly a few digits have to change. */
  private int deliveries;

  private long sequence;
  private long number;
  private long seconds;
  private long pending;
  private int sequenceEnd;
  private int numberEnd;
  private int timeEnd;

  /**
   * Begins with what all subjects have in common.
   *
   * @param prefix with a dot at its end
   * @param mark a {@link ConsumerMark}
   */
  public AckSubject(byte[] prefix, long mark) {
    this.mark = mark;
    this.prefix = prefix.length;
    bytes = Arrays.copyOf(prefix, prefix.length + NUMBERS);
  }

  /** Writes a subject; it is in {@link #bytes} from the beginning on. */
  public void write(
      int newDeliveries, long newSequence, long newNumber, long time, long newPending) {
    if (newDeliveries == deliveries
        && newSequence == sequence + 1
        && newNumber == number + 1
        && newPending == pending - 1
        && seconds > 0
        && time / SECOND == seconds
        && bytes[sequenceEnd - 1] != '9'
        && bytes[numberEnd - 1] != '9'
        && bytes[length - 1] != '0') {
      bytes[sequenceEnd - 1]++;
      bytes[numberEnd - 1]++;
      bytes[length - 1]--;
      putNanos((int) (time - seconds * SECOND));
    } else {
      int at = put(newDeliveries, pad(0, prefix));
      bytes[at++] = '.';
      sequenceEnd = put(newSequence, pad(1, at));
      bytes[sequenceEnd] = '.';
      numberEnd = put(newNumber, pad(2, sequenceEnd + 1));
      bytes[numberEnd] = '.';
      timeEnd = put(time, pad(3, numberEnd + 1));
      bytes[timeEnd] = '.';
      length = put(newPending, pad(4, timeEnd + 1));
    }
    deliveries = newDeliveries;
    sequence = newSequence;
    number = newNumber;
    seconds = time / SECOND;
    pending = newPending;
  }

  public byte[] bytes() {
    return bytes;
  }

  public int length() {
    return length;
  }

  private int pad(int index, int at) {
    int end = at + ConsumerMark.zeros(mark, index);
    Arrays.fill(bytes, at, end, (byte) '0');
    return end;
  }

  /** Writes what a time has beyond the second. */
  private void putNanos(int nanos) {
    int rest = nanos;
    int to = timeEnd;
    while (to > timeEnd - NANO_DIGITS + 1) {
      int less = rest / 100;
      int two = (rest - less * 100) * 2;
      bytes[--to] = PAIRS[two + 1];
      bytes[--to] = PAIRS[two];
      rest = less;
    }
    bytes[to - 1] = (byte) ('0' + rest);
  }

  private int put(long value, int at) {
    int end = at + digits(value);
    long rest = value;
    int to = end;
    while (rest >= 100) {
      long less = rest / 100;
      int two = (int) (rest - less * 100) * 2;
      bytes[--to] = PAIRS[two + 1];
      bytes[--to] = PAIRS[two];
      rest = less;
    }
    if (rest >= 10) {
      bytes[--to] = PAIRS[(int) rest * 2 + 1];
    }
    bytes[at] = PAIRS[(int) rest * 2 + (rest >= 10 ? 0 : 1)];
    return end;
  }

  private static int digits(long value) {
    int digits = 1;
    long rest = value;
    for (; rest >= 10_000; rest /= 10_000) {
      digits += 4;
    }
    return digits + (rest >= 1_000 ? 3 : rest >= 100 ? 2 : rest >= 10 ? 1 : 0);
  }
}
