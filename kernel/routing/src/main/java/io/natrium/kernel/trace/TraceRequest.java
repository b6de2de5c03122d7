package io.natrium.kernel.trace;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The headers of a message that asks to be traced: by {@code Nats-Trace-Dest}, or by a sampled
 * {@code traceparent} of another tracing system. Names keep their case. Immutable.
 */
public final class TraceRequest {

  public static final String DESTINATION = "Nats-Trace-Dest";

  /** A destination that keeps other servers from tracing. */
  public static final String DISABLED = "trace disabled";

  /** Tells apart the ways by which a message reaches servers: {@code 1}, {@code 1.2}. */
  public static final String HOP = "Nats-Trace-Hop";

  public static final String PARENT = "traceparent";

  private static final String ONLY = "Nats-Trace-Only";
  private static final String ORIGIN_ACCOUNT = "Nats-Trace-Origin-Account";
  private static final String ENCODING = "Accept-Encoding";
  private static final byte[] VERSION = "NATS/1.0\r\n".getBytes(US_ASCII);
  private static final byte[] DESTINATION_LINE = (DESTINATION + ':').getBytes(US_ASCII);
  private static final byte[] PARENT_LINE = (PARENT + ':').getBytes(US_ASCII);
  private static final int HEX = 16;
  private static final Pattern BLANKS = Pattern.compile("^[ \t]+|[ \t]+$");

  private final Map<String, List<String>> headers;
  private final boolean external;

  private TraceRequest(Map<String, List<String>> headers, boolean external) {
    this.headers = headers;
    this.external = external;
  }

  public enum Glance {
    NOTHING,
    PARENT,
    DESTINATION
  }

  public static Glance glance(Message message) {
    return glance(message.buffer(), message.headerOffset(), message.headerLength());
  }

  /**
   * Looks at the beginning of each line of a header block; called for every publish with headers.
   */
  public static Glance glance(byte[] bytes, int offset, int length) {
    int end = offset + length;
    int second = offset + VERSION.length;
    int first = second < end && bytes[second - 1] == '\n' ? second : offset;
    Glance found = Glance.NOTHING;
    for (int at = first; at < end; at = LineEnds.nextLine(bytes, at, end)) {
      byte initial = bytes[at];
      if (initial == 'N' && begins(bytes, at, end, DESTINATION_LINE)) {
        return Glance.DESTINATION;
      }
      if ((initial | 0x20) == 't' && begins(bytes, at, end, PARENT_LINE)) {
        found = Glance.PARENT;
      }
    }
    return found;
  }

  private static boolean begins(byte[] bytes, int at, int end, byte[] line) {
    if (end - at < line.length) {
      return false;
    }
    for (int i = 0; i < line.length; i++) {
      if ((bytes[at + i] | 0x20) != (line[i] | 0x20)) {
        return false;
      }
    }
    return true;
  }

  /** The request of a header block, null if it asks for no trace. */
  public static TraceRequest in(byte[] bytes, int offset, int length) {
    if (length < VERSION.length
        || !Arrays.equals(bytes, offset, offset + VERSION.length, VERSION, 0, VERSION.length)) {
      return null;
    }
    String text = new String(bytes, offset, length, UTF_8);
    Map<String, List<String>> headers = new TreeMap<>();
    boolean sampled = false;
    int at = VERSION.length;
    while (at < text.length()) {
      int colon = text.indexOf(':', at);
      int lineEnd = colon < 0 ? -1 : text.indexOf("\r\n", colon + 1);
      if (lineEnd < 0) {
        break;
      }
      String name = text.substring(at, colon);
      String value = BLANKS.matcher(text.substring(colon + 1, lineEnd)).replaceAll("");
      if (!name.isEmpty() && !value.isEmpty()) {
        if (name.equals(DESTINATION) && !headers.containsKey(name) && value.equals(DISABLED)) {
          return null;
        }
        sampled |= name.equalsIgnoreCase(PARENT) && isSampled(value);
        headers.computeIfAbsent(name, key -> new ArrayList<>(1)).add(value);
      }
      at = lineEnd + 2;
    }
    boolean asked = headers.containsKey(DESTINATION);
    return asked || sampled ? new TraceRequest(headers, !asked) : null;
  }

  /** True if the fourth part, a hexadecimal number up to 7f, is odd. Later versions have more. */
  private static boolean isSampled(String parent) {
    String[] parts = parent.split("-", -1);
    boolean mayHaveMore = parts[0].length() == 2 && !parts[0].equals("00");
    if (parts.length < 4 || (parts.length > 4 && !mayHaveMore) || parts[3].length() != 2) {
      return false;
    }
    int high = Character.digit(parts[3].charAt(0), HEX);
    int low = Character.digit(parts[3].charAt(1), HEX);
    return high >= 0 && high < HEX / 2 && low >= 0 && (low & 1) == 1;
  }

  private String first(String name) {
    List<String> values = headers.get(name);
    return values == null ? "" : values.get(0);
  }

  public Map<String, List<String>> headers() {
    return Collections.unmodifiableMap(headers);
  }

  /** True if another tracing system asks; the account's configuration then has the destination. */
  public boolean external() {
    return external;
  }

  /** Empty if the account's configuration has it. */
  public String destination() {
    return external ? "" : first(DESTINATION);
  }

  public boolean only() {
    if (external) {
      return false;
    }
    String value = first(ONLY).toLowerCase(Locale.ROOT);
    return value.equals("1") || value.equals("true") || value.equals("on");
  }

  /** A header of old servers that forbids the trace, empty if it is missing. */
  public String originAccount() {
    return first(ORIGIN_ACCOUNT);
  }

  /** The way by which the message came, empty from a client. */
  public String hop() {
    return first(HOP);
  }

  public String acceptEncoding() {
    return first(ENCODING);
  }
}
