package io.natrium.mqtt.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.Utf8;
import io.natrium.spi.wire.Quoted;
import java.util.Arrays;

/**
 * Translates between topics and subjects as nats-server does: {@code /} is {@code .}, an empty
 * level is {@code /}, a dot in a topic is {@code //}, {@code +} is {@code *} and {@code #} is
 * {@code >}. A blank, which nats-server refuses, is {@code /%20}: no other topic gives that.
 */
public final class Topics {

  private static final byte[] RESERVED = "$MQTT/".getBytes(UTF_8);
  private static final byte[] BLANK = "/%20".getBytes(UTF_8);
  private static final int MAX_SHOWN = 128;
  private static final int DELETE = 0x7f;

  /** Bytes of the longest subject; other servers and NATS clients bound their control lines. */
  private static final int LONGEST_SUBJECT = 4096;

  private Topics() {}

  /** The largest subject that a topic can make. */
  public static int mostSubject(int topicLength) {
    return BLANK.length * topicLength + 2;
  }

  /**
   * Writes the subject of a topic.
   *
   * @param into has room for {@link #mostSubject}
   * @return where it ends, or -1 if no subject can stand for the topic
   */
  public static int toSubject(byte[] topic, int offset, int length, byte[] into, int start) {
    return translate(topic, offset, length, false, into, start);
  }

  /** The subject of a filter, null if no subject can stand for it. */
  public static byte[] filterSubject(byte[] filter) {
    byte[] subject = new byte[mostSubject(filter.length)];
    int end = translate(filter, 0, filter.length, true, subject, 0);
    return end < 0 ? null : Arrays.copyOf(subject, end);
  }

  private static int translate(
      byte[] topic, int offset, int length, boolean filter, byte[] into, int start) {
    int at = start;
    int last = offset + length - 1;
    for (int i = offset; i <= last; i++) {
      byte character = topic[i];
      switch (character) {
        case '/' -> {
          if (at == start || into[at - 1] == '.') {
            into[at++] = '/';
            into[at++] = '.';
          } else if (i == last || topic[i + 1] == '/') {
            into[at++] = '.';
            into[at++] = '/';
          } else {
            into[at++] = '.';
          }
        }
        case '.' -> {
          into[at++] = '/';
          into[at++] = '/';
        }
        case '+', '#' -> {
          if (!filter) {
            return -1;
          }
          into[at++] = (byte) (character == '+' ? '*' : '>');
        }
        case '*', '>' -> {
          if (isLevel(topic, offset, last, i)) {
            return -1; // would be a wildcard
          }
          into[at++] = character;
        }
        case ' ' -> {
          System.arraycopy(BLANK, 0, into, at, BLANK.length);
          at += BLANK.length;
        }
        case '\t', '\n', '\r', '\f', DELETE -> {
          return -1;
        }
        default -> into[at++] = character;
      }
    }
    if (at > start && into[at - 1] == '.') {
      into[at++] = '/';
    }
    return at - start > LONGEST_SUBJECT ? -1 : at;
  }

  private static boolean isLevel(byte[] topic, int first, int last, int at) {
    return (at == first || topic[at - 1] == '/') && (at == last || topic[at + 1] == '/');
  }

  /**
   * Writes the topic of a subject.
   *
   * @param into has room for as many bytes as the subject has
   * @return where it ends
   */
  public static int toTopic(byte[] subject, int offset, int length, byte[] into, int start) {
    int at = start;
    int end = offset + length;
    for (int i = offset; i < end; i++) {
      byte character = subject[i];
      if (character == '.') {
        into[at++] = '/';
      } else if (character != '/') {
        into[at++] = character;
      } else if (i + 1 < end && subject[i + 1] == '.') {
        into[at++] = '/';
        i++;
      } else if (i + 1 < end && subject[i + 1] == '/') {
        into[at++] = '.';
        i++;
      } else if (Arrays.equals(
          subject, i, Math.min(end, i + BLANK.length), BLANK, 0, BLANK.length)) {
        into[at++] = ' ';
        i += BLANK.length - 1;
      }
    }
    return at;
  }

  /** A topic or filter for the log: quoted, and cut off if it is long. */
  public static String shown(byte[] topic, int offset, int length) {
    return Quoted.of(topic, offset, Math.min(length, MAX_SHOWN))
        + (length > MAX_SHOWN ? "..." : "");
  }

  /** The topic of a subject. */
  public static byte[] topicOf(byte[] subject, int offset, int length) {
    byte[] topic = new byte[length];
    return Arrays.copyOf(topic, toTopic(subject, offset, length, topic, 0));
  }

  /** Whether a topic may stand in a PUBLISH: a text that is not empty and has no wildcard. */
  public static boolean isName(byte[] topic, int offset, int length) {
    boolean ascii = true;
    for (int i = offset; i < offset + length; i++) {
      if (topic[i] == '+' || topic[i] == '#') {
        return false;
      }
      ascii &= topic[i] > 0;
    }
    return length > 0 && (ascii || Utf8.isText(topic, offset, length));
  }

  /** Whether a filter has its wildcards where they may be (section 4.7.1). */
  public static boolean isFilter(byte[] filter) {
    int last = filter.length - 1;
    for (int i = 0; i <= last; i++) {
      if (filter[i] == '+' && !isLevel(filter, 0, last, i)) {
        return false;
      }
      if (filter[i] == '#' && !(i == last && isLevel(filter, 0, last, i))) {
        return false;
      }
    }
    return last >= 0;
  }

  /** Whether a topic or filter is one of the server's own. */
  public static boolean isReserved(byte[] topic, int offset, int length) {
    return length >= RESERVED.length - 1
        && Arrays.equals(
            topic,
            offset,
            offset + Math.min(length, RESERVED.length),
            RESERVED,
            0,
            Math.min(length, RESERVED.length));
  }
}
