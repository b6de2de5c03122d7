package io.natrium.kernel.interest;

import static io.natrium.kernel.subject.WellKnownSubjects.JS_ACK;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the acknowledgements for Natrium's consumers from those of nats-server, which would take
 * them for their own if the names are equal. Thread: any; does not allocate.
 */
@NullMarked
final class MarkedAcks {

  private static final int NUMBERS = 5;

  /** nats-server subscribes with a wildcard for each number, and Natrium with one for all. */
  private static final byte[] EACH_NUMBER = ".*.*.*.*.".getBytes(US_ASCII);

  private MarkedAcks() {}

  /** True if a subject is such an acknowledgement, and has matched a consumer of nats-server. */
  static boolean isMisdirected(SubscriptionEntry entry, byte[] subject, int offset, int length) {
    byte[] pattern = entry.subjectBytes();
    int end = pattern.length - 1;
    int start = end - EACH_NUMBER.length;
    return entry.link() != null
        && start > 0
        && Arrays.mismatch(pattern, JS_ACK) == JS_ACK.length
        && Arrays.equals(pattern, start, end, EACH_NUMBER, 0, EACH_NUMBER.length)
        && isMarked(subject, offset, offset + length);
  }

  /** Only Natrium writes a leading zero in the first of the numbers. */
  private static boolean isMarked(byte[] subject, int start, int end) {
    int at = end;
    for (int dots = 0; dots < NUMBERS && at > start; ) {
      dots += subject[--at] == '.' ? 1 : 0;
    }
    return subject[at + 1] == '0' && subject[at + 2] != '.';
  }
}
