package io.natrium.spi.subject;

import io.natrium.spi.Stable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * What a subject is: tokens parted by dots, none of them empty, without blanks. {@code *} stands
 * for one token and {@code >} for the rest, each only as a token of its own; inside a longer token
 * they are ordinary characters.
 */
@Stable
public final class Subjects {

  private Subjects() {}

  /** Whether the bytes are a subject that may be subscribed to, wildcards allowed. */
  public static boolean isValid(byte[] bytes, int offset, int length) {
    return check(bytes, offset, length, true);
  }

  /**
   * Whether the bytes are tokens that can be matched: none empty, {@code >} last only. Looser than
   * {@link #isValid}, as the reference is with SUB: control characters within a token are let pass.
   */
  public static boolean isWellFormed(byte[] bytes, int offset, int length) {
    int end = offset + length;
    int start = offset;
    for (int at = offset; at <= end; at++) {
      if (at == end || bytes[at] == '.') {
        if (at == start || (at - start == 1 && bytes[start] == '>' && at != end)) {
          return false;
        }
        start = at + 1;
      }
    }
    return true;
  }

  /** Whether the bytes are a subject without wildcards. */
  public static boolean isValidLiteral(byte[] bytes, int offset, int length) {
    return check(bytes, offset, length, false);
  }

  /** Whether the text is a subject that may be subscribed to, wildcards allowed. */
  public static boolean isValid(String subject) {
    byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
    return isValid(bytes, 0, bytes.length);
  }

  /** Whether the text is a subject without wildcards. */
  public static boolean isValidLiteral(String subject) {
    byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
    return isValidLiteral(bytes, 0, bytes.length);
  }

  private static boolean check(byte[] bytes, int offset, int length, boolean wildcards) {
    int end = offset + length;
    int start = offset;
    for (int at = offset; ; at++) {
      if (at < end && bytes[at] != '.') {
        if (isBlank(bytes[at])) {
          return false;
        }
        continue;
      }
      if (at == start || !isTokenAllowed(bytes, start, at, at == end, wildcards)) {
        return false;
      }
      if (at == end) {
        return true;
      }
      start = at + 1;
    }
  }

  private static boolean isTokenAllowed(
      byte[] bytes, int start, int end, boolean last, boolean wildcards) {
    if (end - start != 1) {
      return true;
    }
    return switch (bytes[start]) {
      case '*' -> wildcards;
      case '>' -> wildcards && last;
      default -> true;
    };
  }

  private static boolean isBlank(byte character) {
    return character == ' '
        || character == '\t'
        || character == '\r'
        || character == '\n'
        || character == '\f';
  }

  /** Whether one of the tokens of a valid subject is a wildcard. */
  public static boolean hasWildcard(byte[] bytes, int offset, int length) {
    int end = offset + length;
    for (int at = offset; at < end; at++) {
      if ((bytes[at] == '*' || bytes[at] == '>')
          && (at == offset || bytes[at - 1] == '.')
          && (at + 1 == end || bytes[at + 1] == '.')) {
        return true;
      }
    }
    return false;
  }

  /** How many tokens the subject has. */
  public static int tokens(byte[] bytes, int offset, int length) {
    int count = 1;
    for (int at = offset; at < offset + length; at++) {
      if (bytes[at] == '.') {
        count++;
      }
    }
    return count;
  }

  /** Whether one of the patterns {@linkplain #matches matches} a literal subject. */
  public static boolean matchesAny(byte[][] patterns, byte[] subject, int offset, int length) {
    for (byte[] pattern : patterns) {
      if (matches(pattern, subject, offset, length)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a literal subject is one of those that {@code pattern} stands for. */
  public static boolean matches(byte[] pattern, byte[] subject, int offset, int length) {
    int end = offset + length;
    int p = 0;
    int s = offset;
    while (p < pattern.length) {
      int patternEnd = tokenEnd(pattern, p, pattern.length);
      if (patternEnd - p == 1 && pattern[p] == '>' && patternEnd == pattern.length) {
        return s < end;
      }
      if (s >= end) {
        return false;
      }
      int subjectEnd = tokenEnd(subject, s, end);
      boolean any = patternEnd - p == 1 && pattern[p] == '*';
      if (!any && !sameToken(pattern, p, patternEnd, subject, s, subjectEnd)) {
        return false;
      }
      p = patternEnd + 1;
      s = subjectEnd + 1;
    }
    return s >= end;
  }

  private static boolean sameToken(
      byte[] left, int leftStart, int leftEnd, byte[] right, int rightStart, int rightEnd) {
    return Arrays.equals(left, leftStart, leftEnd, right, rightStart, rightEnd);
  }

  /** True if some literal subject matches both valid patterns. */
  public static boolean overlap(String one, String other) {
    return overlap(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  /** True if some literal subject matches both valid patterns. */
  public static boolean overlap(byte[] one, byte[] other) {
    int a = 0;
    int b = 0;
    while (true) {
      int aEnd = tokenEnd(one, a, one.length);
      int bEnd = tokenEnd(other, b, other.length);
      if (isToken(one, a, aEnd, '>') && aEnd == one.length) {
        return true;
      }
      if (isToken(other, b, bEnd, '>') && bEnd == other.length) {
        return true;
      }
      if (!isToken(one, a, aEnd, '*')
          && !isToken(other, b, bEnd, '*')
          && !Arrays.equals(one, a, aEnd, other, b, bEnd)) {
        return false;
      }
      boolean oneEnds = aEnd == one.length;
      boolean otherEnds = bEnd == other.length;
      if (oneEnds || otherEnds) {
        return oneEnds && otherEnds;
      }
      a = aEnd + 1;
      b = bEnd + 1;
    }
  }

  /** True if everything that one pattern stands for matches another. */
  public static boolean covers(String wide, String narrow) {
    return covers(wide.getBytes(StandardCharsets.UTF_8), narrow.getBytes(StandardCharsets.UTF_8));
  }

  /** True if everything that one pattern stands for matches another. */
  public static boolean covers(byte[] wide, byte[] narrow) {
    int a = 0;
    int b = 0;
    while (true) {
      int aEnd = tokenEnd(wide, a, wide.length);
      int bEnd = tokenEnd(narrow, b, narrow.length);
      if (isToken(wide, a, aEnd, '>') && aEnd == wide.length) {
        return true;
      }
      if (isToken(narrow, b, bEnd, '>') && bEnd == narrow.length) {
        return false;
      }
      if (!isToken(wide, a, aEnd, '*') && !Arrays.equals(wide, a, aEnd, narrow, b, bEnd)) {
        return false;
      }
      boolean wideEnds = aEnd == wide.length;
      boolean narrowEnds = bEnd == narrow.length;
      if (wideEnds || narrowEnds) {
        return wideEnds && narrowEnds;
      }
      a = aEnd + 1;
      b = bEnd + 1;
    }
  }

  /** True if no token is empty. */
  public static boolean hasTokensOnly(byte[] bytes, int offset, int length) {
    int last = offset + length - 1;
    if (length <= 0 || bytes[offset] == '.' || bytes[last] == '.') {
      return false;
    }
    // Of two dots in a row, one is at an odd place.
    for (int at = offset + 1; at < last; at += 2) {
      if (bytes[at] == '.' && (bytes[at - 1] == '.' || bytes[at + 1] == '.')) {
        return false;
      }
    }
    return true;
  }

  /** Where the token that begins at a place ends. */
  public static int tokenEnd(byte[] bytes, int from, int end) {
    int at = from;
    while (at < end && bytes[at] != '.') {
      at++;
    }
    return at;
  }

  /** True if a token is that one character. */
  public static boolean isToken(byte[] bytes, int start, int end, char character) {
    return end - start == 1 && bytes[start] == character;
  }
}
