package io.natrium.http.jetstream;

import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A part of an object.
 *
 * @param end the offset behind its last byte
 */
public record ByteRange(long start, long end) {
  private static final Pattern ONE = Pattern.compile("(?i)bytes= *([0-9]{0,100})-([0-9]{0,100})");

  /**
   * What a {@code Range} header selects, which may be no byte. Empty for several ranges, another
   * unit or a malformed header, to which RFC 9110 lets a server send the whole.
   */
  public static Optional<ByteRange> parse(String header, long size) {
    Matcher range = ONE.matcher(header);
    if (!range.matches() || (range.group(1).isEmpty() && (range.group(2).isEmpty() || size == 0))) {
      return Optional.empty();
    }
    if (range.group(1).isEmpty()) {
      return Optional.of(new ByteRange(Math.max(0, size - number(range.group(2))), size));
    }
    long first = number(range.group(1));
    long last = range.group(2).isEmpty() ? Long.MAX_VALUE : number(range.group(2));
    return last < first
        ? Optional.empty()
        : Optional.of(new ByteRange(Math.min(first, size), Math.min(last, size - 1) + 1));
  }

  private static long number(String digits) {
    return new BigInteger(digits).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }

  public long length() {
    return end - start;
  }
}
