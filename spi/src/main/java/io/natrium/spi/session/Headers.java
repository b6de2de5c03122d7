package io.natrium.spi.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The headers of a message. Names match in any case; values are UTF-8. A change keeps the status
 * line and every byte of the other headers. Immutable; allocates.
 */
@Stable
public final class Headers {

  private static final String VERSION = "NATS/1.0";
  private static final String LINE_END = "\r\n";

  /** No header. */
  public static final Headers NONE = new Headers(VERSION, List.of());

  private final String statusLine;

  /** In Latin-1, which keeps every byte. */
  private final List<String> lines;

  private Headers(String statusLine, List<String> lines) {
    this.statusLine = statusLine;
    this.lines = lines;
  }

  /** Copies the headers of a message. Lines without a colon are left out. */
  public static Headers of(Message message) {
    String[] all = HeaderBlock.of(message).split(LINE_END, -1);
    return new Headers(
        all[0].startsWith(VERSION) ? all[0] : VERSION,
        Stream.of(all).skip(1).filter(line -> line.indexOf(':') > 0).toList());
  }

  /** The names as they are written, in order, each once. */
  public List<String> names() {
    return lines.stream().map(Headers::nameOf).distinct().toList();
  }

  /** The first value of a name. */
  public Optional<String> first(String name) {
    for (String line : lines) {
      if (hasName(line, name)) {
        return Optional.of(valueOf(line));
      }
    }
    return Optional.empty();
  }

  /** The values of a name, in order. */
  public List<String> all(String name) {
    List<String> values = new ArrayList<>();
    for (String line : lines) {
      if (hasName(line, name)) {
        values.add(valueOf(line));
      }
    }
    return Collections.unmodifiableList(values);
  }

  /**
   * These headers with one more value.
   *
   * @throws IllegalArgumentException if the name is not printable ASCII without blank and colon, or
   *     the value has a line end
   */
  public Headers plus(String name, String value) {
    if (!isName(name)) {
      throw new IllegalArgumentException(Quoted.of(name) + " is not a header name");
    }
    if (value.contains("\r") || value.contains("\n")) {
      throw new IllegalArgumentException("the value of header " + name + " has a line end");
    }
    String line = name + ": " + new String(value.getBytes(UTF_8), ISO_8859_1);
    List<String> more = new ArrayList<>(lines);
    more.add(line);
    return new Headers(statusLine, more);
  }

  private static boolean isName(String text) {
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next <= ' ' || next > '~' || next == ':') {
        return false;
      }
    }
    return !text.isEmpty();
  }

  /** These headers with one value in place of all values of the name; throws as {@link #plus}. */
  public Headers with(String name, String value) {
    return without(name).plus(name, value);
  }

  /** These headers without the values of a name. */
  public Headers without(String name) {
    List<String> kept = new ArrayList<>(lines);
    kept.removeIf(line -> hasName(line, name));
    return new Headers(statusLine, kept);
  }

  /** The header block for {@link Message#of}; empty if there is neither a header nor a status. */
  public byte[] bytes() {
    return toString().getBytes(ISO_8859_1);
  }

  /** A copy of a message with these headers in place of its own. */
  public Message applyTo(Message message) {
    return message.copyAs(message.subject(), message.reply(), bytes());
  }

  private static boolean hasName(String line, String name) {
    return line.indexOf(':') == name.length()
        && line.regionMatches(true, 0, name, 0, name.length());
  }

  private static String valueOf(String line) {
    return new String(line.substring(line.indexOf(':') + 1).getBytes(ISO_8859_1), UTF_8).strip();
  }

  private static String nameOf(String line) {
    return line.substring(0, line.indexOf(':'));
  }

  @Override
  public String toString() {
    if (lines.isEmpty() && statusLine.equals(VERSION)) {
      return "";
    }
    StringBuilder block = new StringBuilder(statusLine).append(LINE_END);
    lines.forEach(line -> block.append(line).append(LINE_END));
    return block.append(LINE_END).toString();
  }
}
