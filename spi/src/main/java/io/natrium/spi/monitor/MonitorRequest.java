package io.natrium.spi.monitor;

import io.natrium.spi.Stable;
import io.natrium.spi.json.JsonException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The options of a request for a document: the fields of a JSON object, or the query of a URL, in
 * which every value is text. An absent option reads as empty, zero or false; one of the wrong type
 * throws a {@link JsonException}. Immutable.
 *
 * @param options values by name: String, Long, Boolean or a list of them
 */
@Stable
public record MonitorRequest(Map<String, Object> options) {

  /** A request without options. */
  public static final MonitorRequest EMPTY = new MonitorRequest(Map.of());

  /** The flag of requests on {@code $SYS.REQ.ACCOUNT}: only {@code account} may be shown. */
  public static final String ACCOUNT_ALONE = "account_alone";

  public MonitorRequest {
    options = new HashMap<>(options);
    options.values().removeIf(value -> value == null);
    options = Map.copyOf(options);
  }

  private static JsonException wrong(String name) {
    return new JsonException("field \"" + name + "\" has the wrong type");
  }

  /** A text. */
  public String text(String name) {
    if (options.getOrDefault(name, "") instanceof String text) {
      return text;
    }
    throw wrong(name);
  }

  /** A whole number. */
  public long number(String name) {
    Object value = options.getOrDefault(name, 0L);
    if (value instanceof Long number) {
      return number;
    }
    try {
      return Long.parseLong(text(name));
    } catch (NumberFormatException other) {
      throw wrong(name);
    }
  }

  /** A boolean; of texts {@code true} and {@code 1} are true, {@code false} and {@code 0} false. */
  public boolean flag(String name) {
    Object value = options.getOrDefault(name, false);
    if (value instanceof Boolean flag) {
      return flag;
    }
    return switch (text(name).toLowerCase(Locale.ROOT)) {
      case "true", "1" -> true;
      case "false", "0" -> false;
      default -> throw wrong(name);
    };
  }

  /** A list of texts. */
  public List<String> texts(String name) {
    if (!(options.getOrDefault(name, List.of()) instanceof List<?> list)
        || !list.stream().allMatch(String.class::isInstance)) {
      throw wrong(name);
    }
    return list.stream().map(String.class::cast).toList();
  }

  /** Elements of a list to pass over ({@code offset}), never negative. */
  public int offset() {
    return (int) Math.max(0, Math.min(Integer.MAX_VALUE, number("offset")));
  }

  /** The most elements of a list to show ({@code limit}), or the standard where none is given. */
  public int limit(int standard) {
    long limit = number("limit");
    return limit <= 0 ? standard : (int) Math.min(Integer.MAX_VALUE, limit);
  }

  /** The same request with another value of an option. */
  public MonitorRequest with(String name, Object value) {
    Map<String, Object> changed = new HashMap<>(options);
    changed.put(name, value);
    return new MonitorRequest(changed);
  }
}
