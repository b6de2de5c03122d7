package io.natrium.jetstream.consumer.protocol;

import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;

/**
 * A hash of the domain within the short subjects of acknowledgements and flow control. Permissions
 * and exports match their names, and clients read their numbers, so neither may change. The time of
 * the message cannot serve, because a mirror and a restored stream keep it.
 *
 * <p>An acknowledgement has the mark's four octal digits as that many leading zeros of deliveries,
 * sequence, number and pending. Deliveries has one zero more, by which gateways know it. Flow
 * control has {@code _MARK_} before its question. Servers of all releases must agree on this.
 *
 * <p>Thread: any.
 */
public final class DomainMark {

  /** Stands for a subject without a mark. */
  public static final int NONE = -1;

  /** The most zeros before one number. */
  static final int MAX_ZEROS = 8;

  /** A prime, so that names that differ in one letter or digit never share a mark. */
  private static final int MARKS = 4093;

  private static final int NAME_TOKENS = 4;
  private static final int TIME = 3;

  private DomainMark() {}

  /** The mark of a domain; the unnamed one is empty or {@code _}. Does not allocate. */
  public static int of(String domain) {
    return Math.floorMod((domain.isEmpty() ? "_" : domain).hashCode(), MARKS);
  }

  /** The leading zeros of the marked number {@code index}, from 0 to 3. */
  static int zeros(int mark, int index) {
    return mark == NONE ? 0 : (mark >> 3 * index & 7) + (index == 0 ? 1 : 0);
  }

  /** What stands before the question in a subject of flow control. */
  public static String beforeQuestion(int mark) {
    return mark == NONE ? "" : "_" + mark + '_';
  }

  /** The mark of a short acknowledgement. Does not allocate. */
  public static int inAck(Message message) {
    byte[] bytes = message.buffer();
    int end = message.subjectOffset() + message.subjectLength();
    int at = afterNames(message);
    int mark = leadingZeros(bytes, at, end) - 1;
    for (int token = 1, shift = 3; mark != NONE && token <= TIME + 1 && at < end; token++) {
      at = Subjects.tokenEnd(bytes, at, end) + 1;
      if (token != TIME) {
        mark += leadingZeros(bytes, at, end) << shift;
        shift += 3;
      }
    }
    return mark;
  }

  /** The mark of a short answer to flow control. Does not allocate. */
  public static int inFlowControl(Message message) {
    byte[] bytes = message.buffer();
    int end = message.subjectOffset() + message.subjectLength();
    int at = afterNames(message);
    if (at >= end || bytes[at] != '_') {
      return NONE;
    }
    int mark = 0;
    for (at++; at < end && bytes[at] >= '0' && bytes[at] <= '9' && mark < MARKS; at++) {
      mark = mark * 10 + bytes[at] - '0';
    }
    return mark;
  }

  private static int afterNames(Message message) {
    int at = message.subjectOffset();
    int end = at + message.subjectLength();
    for (int token = 0; token < NAME_TOKENS && at < end; token++) {
      at = Subjects.tokenEnd(message.buffer(), at, end) + 1;
    }
    return at;
  }

  /** The zeros at the start of a token, without its last digit. */
  static int leadingZeros(byte[] bytes, int start, int end) {
    int at = start;
    while (at + 1 < end && bytes[at] == '0' && bytes[at + 1] != '.') {
      at++;
    }
    return at - start;
  }
}
