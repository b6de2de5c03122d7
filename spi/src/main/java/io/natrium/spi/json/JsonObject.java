package io.natrium.spi.json;

import io.natrium.spi.Stable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * The fields of a JSON object. A field that is absent or null reads as empty, zero or false; one of
 * another type than asked for throws a {@link JsonException}. Immutable.
 *
 * @param members values by name, in order: String, Long, Double, Boolean, null, List or Map
 */
@Stable
public record JsonObject(Map<String, Object> members) {

  private static final JsonObject EMPTY = new JsonObject(Map.of());

  /** The kernel's parser, loaded when the first text is read. The SPI has no library of its own. */
  private static final class Parser {

    private static final Function<String, Map<String, Object>> READER = load();

    @SuppressWarnings("unchecked")
    private static Function<String, Map<String, Object>> load() {
      try {
        return (Function<String, Map<String, Object>>)
            Class.forName("io.natrium.kernel.json.JacksonReader").getConstructor().newInstance();
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("reading JSON needs natrium-kernel at run time", e);
      }
    }
  }

  /**
   * Reads an object. Nesting is limited to 10,000 levels.
   *
   * @throws JsonException if the text is not a JSON object
   */
  public static JsonObject read(String text) {
    return new JsonObject(Parser.READER.apply(text));
  }

  /** True if the field is present and not null. */
  public boolean has(String name) {
    return members.get(name) != null;
  }

  /** The same fields under names in lower case, for readers that match names in any case. */
  public JsonObject withNamesInLowerCase() {
    Map<String, Object> folded = new LinkedHashMap<>();
    members.forEach((name, value) -> folded.put(name.toLowerCase(Locale.ROOT), value));
    return new JsonObject(folded);
  }

  /** The text of a field. */
  public String text(String name) {
    return text(name, "");
  }

  /** The text of a field, or another where it is absent. */
  public String text(String name, String absent) {
    return get(name, String.class, absent);
  }

  /** The whole number of a field. */
  public long number(String name) {
    return number(name, 0);
  }

  /** The whole number of a field, or another where it is absent. */
  public long number(String name, long absent) {
    return get(name, Long.class, absent);
  }

  /** The boolean of a field. */
  public boolean flag(String name) {
    return flag(name, false);
  }

  /** The boolean of a field, or another where it is absent. */
  public boolean flag(String name, boolean absent) {
    return get(name, Boolean.class, absent);
  }

  /** The object of a field. */
  public JsonObject object(String name) {
    return has(name) ? object(name, members.get(name)) : EMPTY;
  }

  @SuppressWarnings("unchecked") // the reader's maps have texts as keys
  private static JsonObject object(String name, Object value) {
    return new JsonObject(cast(name, value, Map.class));
  }

  /** The list of objects of a field. */
  public List<JsonObject> objects(String name) {
    List<?> list = get(name, List.class, List.of());
    return list.isEmpty() ? List.of() : list.stream().map(each -> object(name, each)).toList();
  }

  /** The list of texts of a field. */
  public List<String> texts(String name) {
    List<?> list = get(name, List.class, List.of());
    return list.isEmpty()
        ? List.of()
        : list.stream().map(each -> cast(name, each, String.class)).toList();
  }

  private <T> T get(String name, Class<T> type, T absent) {
    Object value = members.get(name);
    return value == null ? absent : cast(name, value, type);
  }

  private static <T> T cast(String name, Object value, Class<T> type) {
    if (!type.isInstance(value)) {
      throw new JsonException("field \"" + name + "\" has the wrong type");
    }
    return type.cast(value);
  }
}
