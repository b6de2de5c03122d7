package io.natrium.mqtt.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.mqtt.codec.PublishProperties;
import java.util.Arrays;
import java.util.Locale;

/**
 * Names of the headers that messages from MQTT have, and how properties that no header can carry
 * are written. The first line of each such message is {@code Nmqtt-Pub}, as with nats-server.
 */
final class Headers {

  static final byte[] BEGIN = bytes("NATS/1.0\r\nNmqtt-Pub:");
  static final byte[] LINE_END = bytes("\r\n");
  static final String CONTENT_TYPE = "Content-Type";
  static final String ESCAPED_TYPE = "Nmqtt-Content-Type";
  static final String EXPIRY = "Nmqtt-Expiry";
  static final String FORMAT = "Nmqtt-Format";

  /** A payload format indicator of 0. Earlier releases take any {@link #FORMAT} for a 1. */
  static final String BINARY = "Nmqtt-Binary";

  static final String CORRELATION = "Nmqtt-Correlation";
  static final String RESPONSE = "Nmqtt-Response";
  static final String USER = "Nmqtt-User";

  private static final String OWN = "nmqtt-";
  private static final String NATS = "nats-";
  private static final String HEX = "0123456789abcdef";

  private Headers() {}

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  /** Whether a user property can be a header as it is, and is none with a meaning of its own. */
  static boolean isPlain(PublishProperties properties, int number) {
    byte[] bytes = properties.bytes();
    int name = properties.pair(number, 0);
    int length = properties.pair(number, 1);
    for (int i = name; i < name + length; i++) {
      if (bytes[i] <= ' ' || bytes[i] == ':' || bytes[i] == 0x7f) {
        return false;
      }
    }
    int value = properties.pair(number, 2);
    int end = value + properties.pair(number, 3);
    for (int i = value; i < end; i++) {
      if (bytes[i] == '\r' || bytes[i] == '\n') {
        return false;
      }
    }
    boolean padded = end > value && (bytes[value] == ' ' || bytes[end - 1] == ' ');
    return length > 0 && !padded && !isTaken(new String(bytes, name, length, ISO_8859_1));
  }

  /** Whether a header is for servers and not for subscribers. */
  static boolean isInternal(String name) {
    return name.regionMatches(true, 0, OWN, 0, OWN.length())
        || name.regionMatches(true, 0, NATS, 0, NATS.length());
  }

  private static boolean isTaken(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return isInternal(name)
        || lower.equalsIgnoreCase(CONTENT_TYPE)
        || lower.equals("status")
        || lower.equals("description");
  }

  /**
   * Writes bytes so that they fit into a header: what is not plain becomes a percent and digits.
   */
  static void escape(byte[] bytes, int offset, int length, StringBuilder into) {
    for (int i = offset; i < offset + length; i++) {
      int each = bytes[i] & 0xff;
      if (each <= ' ' || each >= 0x7f || each == '%' || each == '=') {
        into.append('%').append(HEX.charAt(each >> 4)).append(HEX.charAt(each & 15));
      } else {
        into.append((char) each);
      }
    }
  }

  /** Takes {@link #escape} back; gives what is not well-formed as it is. */
  static byte[] unescape(String text) {
    byte[] bytes = new byte[text.length()];
    int count = 0;
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      int code = each;
      if (each == '%' && i + 2 < text.length()) {
        int high = Character.digit(text.charAt(i + 1), 16);
        int low = Character.digit(text.charAt(i + 2), 16);
        if (high >= 0 && low >= 0) {
          code = high << 4 | low;
          i += 2;
        }
      }
      bytes[count++] = (byte) code;
    }
    return Arrays.copyOf(bytes, count);
  }
}
