package io.natrium.spi.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.spi.Stable;
import java.util.Arrays;

/**
 * The headers in which a server with {@code verified_sender} names who has published a message.
 * Thread: any.
 *
 * @since 1.3
 */
@Stable
public final class SenderHeaders {

  /** Names the user. Percent-encoded where it is not printable ASCII. */
  public static final String USER = "Natrium-Sender";

  /** Names the account, encoded likewise. */
  public static final String ACCOUNT = "Natrium-Sender-Account";

  private static final String LINE_END = "\r\n";
  private static final String VERSION = "NATS/1.0";
  private static final byte[] FIRST_LINE = (VERSION + LINE_END).getBytes(ISO_8859_1);
  private static final byte[] FOLDED = "natrium-sender-account".getBytes(ISO_8859_1);

  private SenderHeaders() {}

  /**
   * A message without these headers, in any spelling that a client could read as one of them. It is
   * the message itself if that has none, and then nothing is allocated. A copy also lacks the
   * malformed lines.
   */
  public static Message without(Message message) {
    int from = message.headerOffset();
    int to = from + message.headerLength();
    if (from == to || !hasName(message.buffer(), from, to, isIrregular(message))) {
      return message;
    }
    byte[] block = keptLines(message).getBytes(ISO_8859_1);
    Message copy = message.copy(); // keeps subjects that are not UTF-8
    // A block without its first or last line grows. It is dropped, so that no limit is exceeded.
    int length = block.length <= copy.headerLength() ? block.length : 0;
    int start = copy.payloadOffset() - length;
    System.arraycopy(block, 0, copy.buffer(), start, length);
    return copy.headers(start, length);
  }

  /** nats.py skips the first ten bytes unread, so in such a block a name may begin anywhere. */
  private static boolean isIrregular(Message message) {
    int from = message.headerOffset();
    int to = from + Math.min(message.headerLength(), FIRST_LINE.length);
    return !Arrays.equals(message.buffer(), from, to, FIRST_LINE, 0, FIRST_LINE.length);
  }

  private static String keptLines(Message message) {
    String[] lines = HeaderBlock.of(message).split(LINE_END, -1);
    boolean hasStatus = lines[0].startsWith(VERSION + ' ') && isHarmless(lines[0], true);
    StringBuilder block = new StringBuilder(hasStatus ? lines[0] : VERSION).append(LINE_END);
    for (int i = 1; i < lines.length && !lines[i].isEmpty(); i++) {
      if (lines[i].indexOf(':') > 0 && isHarmless(lines[i], hasStatus)) {
        block.append(lines[i]).append(LINE_END);
      }
    }
    return block.length() == FIRST_LINE.length ? "" : block.append(LINE_END).toString();
  }

  private static boolean isHarmless(String line, boolean anywhere) {
    return line.indexOf('\r') < 0
        && line.indexOf('\n') < 0
        && !hasName(line.getBytes(ISO_8859_1), 0, line.length(), anywhere);
  }

  /** Clients differ in what ends a line, and in the blanks that they take off a name. */
  private static boolean hasName(byte[] bytes, int from, int to, boolean anywhere) {
    boolean mayBegin = true;
    for (int at = from; at < to; at++) {
      byte next = bytes[at];
      if (isVisible(next)) {
        if (mayBegin && isName(bytes, at, to)) {
          return true;
        }
        mayBegin = anywhere;
      } else if (next >= 0 && next < ' ' && next != '\t') {
        mayBegin = true;
      }
    }
    return false;
  }

  private static boolean isName(byte[] bytes, int from, int to) {
    int same = 0;
    for (int at = from; at < to && !endsName(bytes[at]); at++) {
      int next = folded(bytes, at, to);
      if (next != 0 && (same == FOLDED.length || FOLDED[same++] != next)) {
        return false;
      }
    }
    return same == USER.length() || same == ACCOUNT.length();
  }

  private static boolean endsName(byte next) {
    return next == ':' || next == '\r' || next == '\n' || next == 0; // nats.c ends it at a NUL
  }

  /** A character in lower case, or 0 for one that a client may skip. */
  private static int folded(byte[] bytes, int at, int to) {
    if (isVisible(bytes[at])) {
      return Character.toLowerCase(bytes[at]);
    }
    // Comparisons that ignore case take the long s and both Turkish i for ASCII letters.
    return switch (at + 1 < to ? (bytes[at] & 0xff) << 8 | (bytes[at + 1] & 0xff) : 0) {
      case 0xc5bf -> 's';
      case 0xc4b0, 0xc4b1 -> 'i';
      default -> 0;
    };
  }

  private static boolean isVisible(byte next) {
    return next > ' ' && next <= '~';
  }
}
