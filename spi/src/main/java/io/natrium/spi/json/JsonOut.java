package io.natrium.spi.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Writes one JSON document front to back, without blanks. A call that would make the document
 * malformed throws an IllegalStateException. Belongs to one thread.
 */
@Stable
public final class JsonOut {

  /** Between these sizes nats-server writes numbers without an exponent. */
  private static final double SMALLEST_PLAIN = 1e-6;

  private static final double LARGEST_PLAIN = 1e21;

  private final StringBuilder text = new StringBuilder(256);
  private final StringBuilder open = new StringBuilder(); // brackets, the innermost last
  private final int longest;
  private boolean named;

  /** Begins a document of any length. */
  public JsonOut() {
    this(Integer.MAX_VALUE);
  }

  /**
   * Begins a document.
   *
   * @param longest about how many characters it may have; a value after them throws a {@link
   *     JsonException}
   */
  public JsonOut(int longest) {
    this.longest = longest;
  }

  private static void require(boolean right, String rule) {
    if (!right) {
      throw new IllegalStateException("not a JSON document: " + rule);
    }
  }

  private boolean within(char bracket) {
    return !open.isEmpty() && open.charAt(open.length() - 1) == bracket;
  }

  private void separate() {
    char last = text.isEmpty() ? '[' : text.charAt(text.length() - 1);
    if (last != '{' && last != '[') {
      text.append(',');
    }
  }

  private StringBuilder next() {
    if (!named) {
      require(within('[') || text.isEmpty(), "a value in an object needs a name");
      separate();
    }
    named = false;
    if (text.length() > longest) {
      throw new JsonException("the document is longer than " + longest + " characters");
    }
    return text;
  }

  private JsonOut begin(char bracket) {
    next().append(bracket);
    open.append(bracket);
    return this;
  }

  private JsonOut end(char opening, char closing) {
    require(within(opening) && !named, "there is no such object or array to close");
    open.setLength(open.length() - 1);
    text.append(closing);
    return this;
  }

  /** Opens an object. */
  public JsonOut beginObject() {
    return begin('{');
  }

  /** Closes an object. */
  public JsonOut endObject() {
    return end('{', '}');
  }

  /** Opens an array. */
  public JsonOut beginArray() {
    return begin('[');
  }

  /** Closes an array. */
  public JsonOut endArray() {
    return end('[', ']');
  }

  /** Names the value that comes next. */
  public JsonOut name(String name) {
    require(within('{') && !named, "a name belongs in an object, before its value");
    separate();
    quote(name);
    text.append(':');
    named = true;
    return this;
  }

  /** Writes text, or null. */
  public JsonOut value(String value) {
    next();
    if (value == null) {
      text.append("null");
    } else {
      quote(value);
    }
    return this;
  }

  /** Writes a whole number. */
  public JsonOut value(long value) {
    next().append(value);
    return this;
  }

  /** Writes a number, without a fraction where it has none. */
  public JsonOut value(double value) {
    require(Double.isFinite(value), value + " is not a JSON number");
    double size = Math.abs(value);
    String digits = Double.toString(value);
    boolean plain = size == 0 || size >= SMALLEST_PLAIN && size < LARGEST_PLAIN;
    next().append(plain ? new BigDecimal(digits).stripTrailingZeros().toPlainString() : digits);
    return this;
  }

  /** Writes true or false. */
  public JsonOut value(boolean value) {
    next().append(value);
    return this;
  }

  /** Writes a value that is JSON already; it is not checked. */
  public JsonOut raw(String json) {
    next().append(json);
    return this;
  }

  /** Writes a field with a text, unless that is empty or null. */
  public JsonOut optional(String name, String value) {
    return value == null || value.isEmpty() ? this : name(name).value(value);
  }

  /** Writes a field with a number, unless that is zero. */
  public JsonOut optional(String name, long value) {
    return value == 0 ? this : name(name).value(value);
  }

  /** Writes a field that is true, and none that is false. */
  public JsonOut optional(String name, boolean value) {
    return value ? name(name).value(true) : this;
  }

  /** Writes a field with a list of texts, unless that is empty. */
  public JsonOut optional(String name, Collection<String> values) {
    return values.isEmpty() ? this : name(name).values(values);
  }

  /** Writes a value as {@link JsonObject} holds it: with all that is in it. */
  public JsonOut tree(Object value) {
    if (value instanceof Map<?, ?> map) {
      beginObject();
      map.forEach((name, field) -> name((String) name).tree(field));
      return endObject();
    } else if (value instanceof List<?> list) {
      beginArray();
      list.forEach(this::tree);
      return endArray();
    } else if (value instanceof Boolean flag) {
      return value(flag.booleanValue());
    } else if (value instanceof Double decimal) {
      return value(decimal.doubleValue());
    } else if (value instanceof Number number) {
      return value(number.longValue());
    }
    return value((String) value);
  }

  /** Writes a list of texts. */
  public JsonOut values(Collection<String> values) {
    beginArray();
    values.forEach(this::value);
    return endArray();
  }

  private void quote(String value) {
    text.append('"');
    if (isPlain(value)) {
      text.append(value);
    } else {
      escape(value);
    }
    text.append('"');
  }

  private static boolean isPlain(String value) {
    for (char c : value.toCharArray()) {
      if (c < ' ' || c == '"' || c == '\\' || c >= Character.MIN_SURROGATE) {
        return false;
      }
    }
    return true;
  }

  private void escape(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> {
          if (c < ' ' || Character.isSurrogate(c) && !isPaired(value, i)) {
            text.append("\\u").append(HexFormat.of().toHexDigits(c));
          } else {
            text.append(c);
          }
        }
      }
    }
  }

  private static boolean isPaired(String value, int i) {
    return Character.isHighSurrogate(value.charAt(i))
        ? i + 1 < value.length() && Character.isLowSurrogate(value.charAt(i + 1))
        : i > 0 && Character.isHighSurrogate(value.charAt(i - 1));
  }

  /** The whole document. */
  public String text() {
    require(open.isEmpty() && !text.isEmpty(), "it is not complete");
    return text.toString();
  }

  /** Whether nothing has been written. */
  public boolean isEmpty() {
    return text.isEmpty();
  }

  /** The whole document in UTF-8. */
  public byte[] bytes() {
    return text().getBytes(UTF_8);
  }

  /** The document as it is so far. */
  @Override
  public String toString() {
    return text.toString();
  }
}
