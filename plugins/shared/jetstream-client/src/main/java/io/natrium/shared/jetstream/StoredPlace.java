package io.natrium.shared.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.StringJoiner;

/**
 * Reads the reply subject of a delivery, which says where the message is in its stream and its
 * consumer. Reused by one owner; reading allocates nothing.
 */
public final class StoredPlace {
  private static final byte[] ROOT = "$JS.ACK.".getBytes(UTF_8);

  /** Tokens up to the name of the consumer; the long form also has domain and account. */
  private static final int NAMES = 4;

  private static final int NAMES_OF_LONG_FORM = 6;

  private final long[] numbers = new long[5];

  /** The leading zeros of each number, by which Natrium tells consumers of the same name apart. */
  private final int[] zeros = new int[5];

  private int prefixLength;

  /** Reads the reply subject of a message; false if the message is no delivery of a consumer. */
  public boolean read(Message message) {
    return read(message.buffer(), message.replyOffset(), message.replyLength());
  }

  /** Likewise for the subject alone, which may have a gateway's prefix. */
  public boolean read(byte[] bytes, int offset, int length) {
    int at = offset;
    int end = offset + length;
    while (at < end
        && !Arrays.equals(bytes, at, Math.min(end, at + ROOT.length), ROOT, 0, ROOT.length)) {
      at = Subjects.tokenEnd(bytes, at, end) + 1;
    }
    if (at >= end) {
      return false;
    }
    int tokens = Subjects.tokens(bytes, at, end - at);
    int names = tokens == NAMES + numbers.length ? NAMES : NAMES_OF_LONG_FORM;
    if (tokens < names + numbers.length) {
      return false;
    }
    for (int i = 0; i < names; i++) {
      at = Subjects.tokenEnd(bytes, at, end) + 1;
    }
    prefixLength = at - offset;
    for (int i = 0; i < numbers.length; i++, at++) {
      zeros[i] = 0;
      for (; at + 1 < end && bytes[at] == '0' && bytes[at + 1] != '.'; at++) {
        zeros[i]++;
      }
      long number = 0;
      while (at < end && bytes[at] != '.') {
        int digit = bytes[at++] - '0';
        if (digit < 0 || digit > 9 || number > (Long.MAX_VALUE - digit) / 10) {
          return false;
        }
        number = number * 10 + digit;
      }
      numbers[i] = number;
    }
    return true;
  }

  /** Length of the reply subject up to the dot behind the name of the consumer. */
  public int prefixLength() {
    return prefixLength;
  }

  /** What follows that prefix in a subject that acknowledges another message of the consumer. */
  public String ackSuffix(long sequence, long number) {
    long[] values = {1, sequence, number, 0, 0};
    StringJoiner suffix = new StringJoiner(".");
    for (int i = 0; i < values.length; i++) {
      suffix.add("0".repeat(zeros[i]) + values[i]);
    }
    return suffix.toString();
  }

  /** How often the consumer has delivered the message. */
  public long deliveries() {
    return numbers[0];
  }

  /** The stream sequence. */
  public long sequence() {
    return numbers[1];
  }

  /** The consumer sequence, which counts deliveries from 1. */
  public long number() {
    return numbers[2];
  }

  /** When the stream stored the message, in ms since 1970. */
  public long time() {
    return numbers[3] / 1_000_000;
  }

  /** The same in ns. */
  public long nanos() {
    return numbers[3];
  }

  /** How many messages the consumer has left. */
  public long pending() {
    return numbers[4];
  }
}
