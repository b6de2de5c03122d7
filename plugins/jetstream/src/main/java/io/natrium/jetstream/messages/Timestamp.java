package io.natrium.jetstream.messages;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/** Times in ns since 1970, also as texts: {@code 2026-12-17T22:33:22.83035014Z}. Thread: any. */
public final class Timestamp {

  /** The longest text. */
  public static final int LENGTH = 30;

  private static final long NANOS = 1_000_000_000;
  private static final int DAY = 86_400;

  /** Days from 0000-03-01 to 1970-01-01, and in 400 years. */
  private static final int EPOCH = 719_468;

  private static final int ERA = 146_097;

  /** Some 73 years. Twice as much can be added to the present time without an overflow. */
  private static final long LONGEST_SPAN = 1L << 61;

  private Timestamp() {}

  /** A duration in ns that can be added to a time: 0 if it is negative, and 73 years at most. */
  public static long span(Duration duration) {
    return span(TimeUnit.NANOSECONDS.convert(duration));
  }

  /** Bounds a duration in ns likewise. */
  public static long span(long nanos) {
    return Math.max(0, Math.min(LONGEST_SPAN, nanos));
  }

  /** A time in ns since 1970: 0 for those before, and the last one there is for those behind it. */
  public static long nanos(Instant time) {
    long seconds = time.getEpochSecond();
    long nanos =
        seconds >= Long.MAX_VALUE / NANOS ? Long.MAX_VALUE : seconds * NANOS + time.getNano();
    return seconds < 0 ? 0 : nanos;
  }

  /**
   * Writes a time without an object for it.
   *
   * @return the offset behind it
   */
  public static int put(byte[] into, int offset, long time) {
    long seconds = Math.floorDiv(time, NANOS);
    int second = (int) Math.floorMod(seconds, (long) DAY);
    int at = putDate(into, offset, (int) Math.floorDiv(seconds, (long) DAY) + EPOCH);
    at = put(into, at, second / 3600, 2, 'T');
    at = put(into, at, second / 60 % 60, 2, ':');
    at = put(into, at, second % 60, 2, ':');
    int fraction = (int) Math.floorMod(time, NANOS);
    if (fraction > 0) {
      int digits = 9;
      while (fraction % 10 == 0) {
        fraction /= 10;
        digits--;
      }
      at = put(into, at, fraction, digits, '.');
    }
    into[at] = 'Z';
    return at + 1;
  }

  /** Years begin in March here, so that the odd day is the last one. */
  private static int putDate(byte[] into, int offset, int days) {
    int era = days / ERA;
    int day = days % ERA;
    int year = (day - day / 1460 + day / 36_524 - day / 146_096) / 365;
    int dayOfYear = day - (365 * year + year / 4 - year / 100);
    int month = (5 * dayOfYear + 2) / 153;
    int at = put(into, offset, year + era * 400 + (month < 10 ? 0 : 1), 4, ' ') - 1;
    System.arraycopy(into, offset + 1, into, offset, 4);
    at = put(into, at, month < 10 ? month + 3 : month - 9, 2, '-');
    return put(into, at, dayOfYear - (153 * month + 2) / 5 + 1, 2, '-');
  }

  /** Writes a number with a mark before it. */
  private static int put(byte[] into, int offset, int number, int digits, char mark) {
    into[offset] = (byte) mark;
    int rest = number;
    for (int at = offset + digits; at > offset; at--) {
      into[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return offset + digits + 1;
  }
}
