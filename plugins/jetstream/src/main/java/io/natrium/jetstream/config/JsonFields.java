package io.natrium.jetstream.config;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.wire.Quoted;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The fields of a request, and which of them nobody asked for. Names match in any case of their
 * letters. A field that is absent or null reads as empty, zero or false; one of another type throws
 * a {@link JsonException}. Belongs to one thread.
 */
public final class JsonFields {

  /** What the API writes where there is no time. */
  public static final Instant NO_TIME = Instant.parse("0001-01-01T00:00:00Z");

  /** Sequences that begin here do not overflow. */
  private static final long LARGEST_UNSIGNED = 1L << 62;

  private final JsonObject object;

  /** The names that were asked for and are present. */
  private final Set<String> known = new HashSet<>();

  private final List<JsonFields> inner = new ArrayList<>();

  /** Begins to read an object. */
  public JsonFields(JsonObject object) {
    this.object = object.withNamesInLowerCase();
  }

  private JsonObject field(String name) {
    if (object.members().containsKey(name)) {
      known.add(name);
    }
    return object;
  }

  private static JsonException wrong(String name) {
    return new JsonException("field \"" + name + "\" has the wrong type");
  }

  /** The first field of this object, or of one within it, that was not asked for. */
  public Optional<String> unknown() {
    if (known.size() < object.members().size()) {
      return object.members().keySet().stream().filter(name -> !known.contains(name)).findFirst();
    }
    for (JsonFields fields : inner) {
      Optional<String> unknown = fields.unknown();
      if (unknown.isPresent()) {
        return unknown;
      }
    }
    return Optional.empty();
  }

  /** True if the field is present and not null. */
  public boolean has(String name) {
    return field(name).has(name);
  }

  /** A text. */
  public String text(String name) {
    return field(name).text(name);
  }

  /** A list of texts. */
  public List<String> texts(String name) {
    return field(name).texts(name);
  }

  /** A whole number. */
  public long number(String name) {
    return field(name).number(name);
  }

  /** A whole number of 32 bits. */
  public int integer(String name) {
    long value = number(name);
    if (value != (int) value) {
      throw wrong(name);
    }
    return (int) value;
  }

  /**
   * A whole number that is not negative. Clients have 64 bits for it; over 2^62 it reads as 2^62.
   */
  public long unsigned(String name) {
    if (field(name).members().get(name) instanceof Number large
        && large.doubleValue() > LARGEST_UNSIGNED
        && large.doubleValue() <= 0x1p64) { // what the largest one rounds to
      return LARGEST_UNSIGNED;
    }
    long value = number(name);
    if (value < 0) {
      throw wrong(name);
    }
    return value;
  }

  /** A boolean. */
  public boolean flag(String name) {
    return field(name).flag(name);
  }

  /** A time in nanoseconds. */
  public Duration duration(String name) {
    return Duration.ofNanos(number(name));
  }

  /** Times in nanoseconds. */
  public List<Duration> durations(String name) {
    List<Duration> durations = new ArrayList<>();
    for (Object value : list(name)) {
      if (!(value instanceof Long nanos)) {
        throw wrong(name);
      }
      durations.add(Duration.ofNanos(nanos));
    }
    return durations;
  }

  private List<?> list(String name) {
    Object value = field(name).members().get(name);
    if (value == null) {
      return List.of();
    }
    if (value instanceof List<?> list) {
      return list;
    }
    throw wrong(name);
  }

  /** A point in time in a field that clients always send, with {@link #NO_TIME} for none. */
  public Optional<Instant> nonZeroTime(String name) {
    return time(name).filter(time -> !time.equals(NO_TIME));
  }

  /** A point in time, in the notation of RFC 3339. */
  public Optional<Instant> time(String name) {
    String text = text(name);
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(text));
    } catch (DateTimeException invalid) {
      throw new JsonException("field \"" + name + "\" is not a time: " + text);
    }
  }

  /**
   * One of the constants of an enum, whose names the API has in lower case.
   *
   * @param absent the value where the field is absent
   */
  public <E extends Enum<E>> E choice(String name, E absent) {
    if (!has(name)) {
      return absent;
    }
    String text = text(name);
    for (E constant : absent.getDeclaringClass().getEnumConstants()) {
      if (text(constant).equals(text)) {
        return constant;
      }
    }
    throw new JsonException("can not unmarshal " + Quoted.of('"' + text + '"'));
  }

  /** A constant as the API writes it. */
  public static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** An object, empty if the field is absent. */
  public Optional<JsonFields> object(String name) {
    return has(name) ? Optional.of(enter(object.object(name))) : Optional.empty();
  }

  /** A list of objects. */
  public List<JsonFields> objects(String name) {
    return field(name).objects(name).stream().map(this::enter).toList();
  }

  private JsonFields enter(JsonObject within) {
    JsonFields fields = new JsonFields(within);
    inner.add(fields);
    return fields;
  }

  /** Texts by name. */
  public Map<String, String> map(String name) {
    JsonObject entries = field(name).object(name);
    Map<String, String> map = new LinkedHashMap<>();
    entries.members().keySet().forEach(key -> map.put(key, entries.text(key)));
    return map;
  }
}
