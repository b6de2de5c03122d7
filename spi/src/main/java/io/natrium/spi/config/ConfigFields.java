package io.natrium.spi.config;

import io.natrium.spi.Stable;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Reads one map field by field and keeps account of which keys were read.
 *
 * <p>Every reading method takes the name of a field and its aliases and returns empty when none of
 * them was written, or when the value has the wrong type, which is reported as an error at the key.
 * When several aliases were written, the one that stands last counts. {@link #finish} reports what
 * nobody asked for as {@code unknown field "x"}.
 *
 * <p>Belongs to the thread that reads the configuration; not kept after {@link ConfigSection#read}.
 * Reading is pure and throws nothing for a faulty configuration.
 */
@Stable
public final class ConfigFields {

  private final ConfigMap map;
  private final ConfigMap root;
  private final Problems problems;
  private final Set<String> asked = new HashSet<>();

  private ConfigFields(ConfigMap map, ConfigMap root, Problems problems) {
    this.root = Objects.requireNonNull(root, "root");
    this.map = Objects.requireNonNull(map, "map");
    this.problems = Objects.requireNonNull(problems, "problems");
  }

  /** Starts reading a map; problems are reported to the collector. */
  public static ConfigFields of(ConfigMap map, Problems problems) {
    return new ConfigFields(map, map, problems);
  }

  /** Starts reading the keys that a section owns in the configuration {@code root}. */
  public static ConfigFields of(ConfigMap owned, ConfigMap root, Problems problems) {
    return new ConfigFields(owned, root, problems);
  }

  /**
   * The whole configuration, for a section whose value depends on keys of other sections. Their
   * owners report what is wrong with them. A nested cursor returns its own map.
   */
  public ConfigMap root() {
    return root;
  }

  /**
   * The map behind this cursor, for blocks whose keys are chosen by the user. Call {@link #skip} or
   * {@link #skipAll} for what was read that way.
   */
  public ConfigMap map() {
    return map;
  }

  /** Where problems of this block are reported. */
  public Problems problems() {
    return problems;
  }

  /** Finds an entry of any type and counts it as read. */
  public Optional<ConfigMap.Entry> entry(String... names) {
    skip(names);
    return map.findLast(names);
  }

  /** Finds a value of any type and counts it as read. */
  public Optional<ConfigValue> value(String... names) {
    return entry(names).map(ConfigMap.Entry::value);
  }

  /** True if a field was written under one of its names. Does not count as reading. */
  public boolean has(String... names) {
    for (String name : names) {
      if (map.find(name).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Counts fields as read without reading them. */
  public void skip(String... names) {
    for (String name : names) {
      asked.add(ConfigMap.fold(name));
    }
  }

  /** Counts every field as read. */
  public void skipAll() {
    map.entries().forEach(entry -> asked.add(ConfigMap.fold(entry.key())));
  }

  /** Where a field stands, for messages about its content; the block if it is absent. */
  public Position positionOf(String... names) {
    return map.findLast(names).map(ConfigMap.Entry::keyPosition).orElse(map.position());
  }

  /** Reads a text. */
  public Optional<String> text(String... names) {
    return typed(names, "a text", value -> value instanceof ConfigText text ? text.value() : null);
  }

  /**
   * Reads the name of an account. One that nobody has is reported as an error at its place, once
   * the whole configuration is read, so that the owner of the field can rely on it when it starts.
   */
  public Optional<String> account(String... names) {
    Optional<String> account = text(names);
    account.ifPresent(name -> problems.needAccount(positionOf(names), name));
    return account;
  }

  /** Reads a boolean. */
  public Optional<Boolean> bool(String... names) {
    return typed(
        names, "a boolean", value -> value instanceof ConfigBoolean flag ? flag.value() : null);
  }

  /** Reads an integer. */
  public OptionalLong integer(String... names) {
    Optional<Long> read =
        typed(
            names,
            "an integer",
            value -> value instanceof ConfigInteger number ? number.value() : null);
    return read.isPresent() ? OptionalLong.of(read.get()) : OptionalLong.empty();
  }

  /** Reads an integer of 32 bits; a larger one is reported as {@code x value is too big}. */
  public OptionalInt smallInteger(String... names) {
    OptionalLong read = integer(names);
    if (read.isEmpty()) {
      return OptionalInt.empty();
    }
    if (read.getAsLong() != (int) read.getAsLong()) {
      ConfigMap.Entry entry = entry(names).orElseThrow();
      problems.error(
          entry.keyPosition(),
          entry.key() + (read.getAsLong() > 0 ? " value is too big" : " value is too small"));
      return OptionalInt.empty();
    }
    return OptionalInt.of((int) read.getAsLong());
  }

  /** Reads a count or a limit. One beyond 32 bits is never reached, and is read as their max. */
  public OptionalInt count(String... names) {
    OptionalLong read = integer(names);
    return read.isEmpty()
        ? OptionalInt.empty()
        : OptionalInt.of(
            (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, read.getAsLong())));
  }

  /** Reads a number with or without a fraction. */
  public OptionalDouble decimal(String... names) {
    Optional<Double> read =
        typed(
            names,
            "a number",
            value -> {
              if (value instanceof ConfigDecimal number) {
                return number.value();
              }
              return value instanceof ConfigInteger number ? (double) number.value() : null;
            });
    return read.isPresent() ? OptionalDouble.of(read.get()) : OptionalDouble.empty();
  }

  /** Reads a point in time. */
  public Optional<Instant> time(String... names) {
    return typed(names, "a time", value -> value instanceof ConfigTime t ? t.value() : null);
  }

  /**
   * Reads a storage size in bytes: an integer, or a text of a number and one of the letters K, M,
   * G, T (powers of 1024), as nats-server takes it where sizes may be quoted. An empty text is 0.
   */
  public OptionalLong size(String... names) {
    Optional<ConfigMap.Entry> entry = entry(names);
    if (entry.isEmpty()) {
      return OptionalLong.empty();
    }
    ConfigValue value = entry.get().value();
    if (value instanceof ConfigInteger number) {
      return OptionalLong.of(number.value());
    }
    if (!(value instanceof ConfigText text)) {
      wrongType(entry.get(), "a size in bytes");
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(parseSize(text.value()));
    } catch (IllegalArgumentException e) {
      problems.error(entry.get().keyPosition(), entry.get().key() + ": " + e.getMessage());
      return OptionalLong.empty();
    }
  }

  /** Reads a duration written as a Go duration string, see {@link GoDuration}. */
  public Optional<Duration> duration(String... names) {
    Optional<ConfigMap.Entry> entry = entry(names);
    if (entry.isEmpty()) {
      return Optional.empty();
    }
    if (entry.get().value() instanceof ConfigText text) {
      return parseDuration(entry.get(), names[0], text);
    }
    wrongType(entry.get(), "a duration like \"30s\"");
    return Optional.empty();
  }

  /**
   * Reads a duration string, or a bare integer as seconds with the warning nats-server gives for
   * it.
   */
  public Optional<Duration> durationOrSeconds(String... names) {
    Optional<ConfigMap.Entry> entry = entry(names);
    if (entry.isEmpty() || !(entry.get().value() instanceof ConfigInteger seconds)) {
      return duration(names);
    }
    problems.warning(
        entry.get().keyPosition(),
        "invalid use of field \"%s\": %s should be converted to a duration"
            .formatted(names[0], names[0]));
    if (Math.abs(seconds.value()) > Long.MAX_VALUE / 1_000_000_000L) {
      problems.error(entry.get().keyPosition(), entry.get().key() + " value is too big");
      return Optional.empty();
    }
    return Optional.of(Duration.ofSeconds(seconds.value()));
  }

  /**
   * Reads the {@code timeout} of an {@code authorization} block: seconds, with or without a
   * fraction, or a duration string. Empty also if it is zero.
   */
  public Optional<Duration> authorizationTimeout() {
    Optional<Duration> timeout;
    try {
      timeout = value("timeout").map(GoDuration::read);
    } catch (IllegalArgumentException wrong) {
      error("timeout", "error parsing authorization config, 'timeout' " + wrong.getMessage());
      return Optional.empty();
    }
    if (timeout.filter(time -> time.compareTo(Duration.ofMinutes(1)) > 0).isPresent()) {
      problems.warning(
          positionOf("timeout"),
          "invalid use of field \"timeout\": timeout of "
              + timeout.get().toSeconds()
              + " seconds is high, consider keeping it under 60 seconds. possibly caused by"
              + " unquoted duration; use '1m' instead of 1m, for example");
    }
    return timeout.filter(time -> !time.isZero());
  }

  /**
   * Reads an address written as {@code host:port}, {@code :port} or a bare port; the host is empty
   * when only a port was written.
   */
  public Optional<HostPort> listen(String... names) {
    Optional<ConfigMap.Entry> entry = entry(names);
    if (entry.isEmpty()) {
      return Optional.empty();
    }
    ConfigValue value = entry.get().value();
    if (value instanceof ConfigInteger) {
      OptionalInt port = smallInteger(names);
      return port.isPresent() ? Optional.of(new HostPort("", port.getAsInt())) : Optional.empty();
    }
    if (value instanceof ConfigText text) {
      try {
        return Optional.of(HostPort.parse(text.value()));
      } catch (IllegalArgumentException e) {
        problems.error(entry.get().keyPosition(), e.getMessage());
        return Optional.empty();
      }
    }
    problems.error(entry.get().keyPosition(), "expected port or host:port, got " + value.kind());
    return Optional.empty();
  }

  /** Reads a list of texts, unmodifiable; a single text is a list of one. */
  public Optional<List<String>> texts(String... names) {
    Optional<ConfigMap.Entry> entry = entry(names);
    if (entry.isEmpty()) {
      return Optional.empty();
    }
    if (entry.get().value() instanceof ConfigText text) {
      return Optional.of(List.of(text.value()));
    }
    if (!(entry.get().value() instanceof ConfigList list)) {
      wrongType(entry.get(), "a text or a list of texts");
      return Optional.empty();
    }
    List<String> texts = new ArrayList<>(list.values().size());
    for (ConfigValue element : list.values()) {
      if (!(element instanceof ConfigText text)) {
        problems.error(
            element.position(),
            "expected a text in the list of \"%s\", but got %s"
                .formatted(entry.get().key(), element.kind()));
        return Optional.empty();
      }
      texts.add(text.value());
    }
    return Optional.of(List.copyOf(texts));
  }

  /**
   * Reads texts that list who or what is allowed. An empty list is an error, because it could mean
   * all or none. Since SPI 1.5.
   */
  public Optional<List<String>> allowList(String... names) {
    Optional<List<String>> allowed = texts(names);
    if (allowed.filter(List::isEmpty).isPresent()) {
      problems.error(
          positionOf(names),
          "an empty list of %s would allow all; list what is allowed, or remove the key"
              .formatted(names[0]));
    }
    return allowed;
  }

  /**
   * Reads the password of an {@code authorization} block, empty for none. It is an error if the
   * block names no login, because nobody would be asked for it. Since SPI 1.5.
   */
  public String password(boolean hasLogin, String... names) {
    String password = text(names).orElse("");
    checkPasswordIsUsed(hasLogin || password.isEmpty(), names);
    return password;
  }

  /**
   * Reads a {@linkplain #password password} that may also be a list of two, for the time of a
   * rotation. Since SPI 1.5.
   *
   * @return the first and the second password, each empty for none
   */
  public List<String> passwords(boolean hasLogin, String... names) {
    if (!(value(names).orElse(null) instanceof ConfigList)) {
      return List.of(password(hasLogin, names), "");
    }
    List<String> listed = texts(names).orElse(List.of());
    if (listed.isEmpty() || listed.size() > 2 || listed.contains("")) {
      problems.error(positionOf(names), "a list of passwords needs one or two, and none is empty");
      return List.of("", "");
    }
    checkPasswordIsUsed(hasLogin, names);
    return listed.size() == 2 ? listed : List.of(listed.getFirst(), "");
  }

  private void checkPasswordIsUsed(boolean isUsed, String... names) {
    if (!isUsed) {
      problems.error(
          positionOf(names), "nobody would be asked for this password; add its user, or remove it");
    }
  }

  /**
   * Reads a map whose keys are chosen by the user and whose values are texts, in the order of the
   * file; unmodifiable.
   */
  public Optional<Map<String, String>> textMap(String... names) {
    Optional<ConfigMap> block = block(names);
    if (block.isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> texts = new LinkedHashMap<>();
    for (ConfigMap.Entry entry : block.get().entries()) {
      if (entry.value() instanceof ConfigText text) {
        texts.put(entry.key(), text.value());
      } else {
        wrongType(entry, "a text");
        return Optional.empty();
      }
    }
    return Optional.of(Collections.unmodifiableMap(texts));
  }

  /** Reads a list of any values. */
  public Optional<ConfigList> list(String... names) {
    return typed(names, "a list", value -> value instanceof ConfigList list ? list : null);
  }

  /** Reads a nested map as it is. */
  public Optional<ConfigMap> block(String... names) {
    return typed(names, "a map", value -> value instanceof ConfigMap inner ? inner : null);
  }

  /** Reads a nested map with a cursor of its own, which the caller finishes. */
  public Optional<ConfigFields> fields(String... names) {
    return block(names).map(inner -> of(inner, problems));
  }

  /**
   * Reports an error at a field, or at the block if the field is absent: what is wrong and what to
   * do.
   */
  public void error(String name, String text) {
    problems.error(positionOf(name), text);
  }

  /** Reports every field that nobody read, except those that served as variables. */
  public void finish() {
    finish(field -> "unknown field " + field);
  }

  /** Does what {@link #finish()} does in other words, which are made of the field in quotes. */
  public void finish(UnaryOperator<String> unknown) {
    for (ConfigMap.Entry entry : map.entries()) {
      if (!entry.usedAsVariable() && !asked.contains(ConfigMap.fold(entry.key()))) {
        problems.error(entry.keyPosition(), unknown.apply(Quoted.of(entry.key())));
      }
    }
  }

  /** The number of a percentage such as {@code 20}, {@code "20"} or {@code "20%"}, if it is one. */
  public static OptionalLong percentage(ConfigValue value) {
    if (value instanceof ConfigInteger number) {
      return OptionalLong.of(number.value());
    }
    try {
      return value instanceof ConfigText text
          ? OptionalLong.of(Integer.parseInt(text.value().replaceFirst("%$", "")))
          : OptionalLong.empty();
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  private <V> Optional<V> typed(
      String[] names, String expected, Function<ConfigValue, V> conversion) {
    Optional<ConfigMap.Entry> entry = entry(names);
    if (entry.isEmpty()) {
      return Optional.empty();
    }
    V converted = conversion.apply(entry.get().value());
    if (converted == null) {
      wrongType(entry.get(), expected);
    }
    return Optional.ofNullable(converted);
  }

  private void wrongType(ConfigMap.Entry entry, String expected) {
    problems.error(
        entry.keyPosition(),
        "expected " + expected + " for \"" + entry.key() + "\", but got " + entry.value().kind());
  }

  private Optional<Duration> parseDuration(ConfigMap.Entry entry, String field, ConfigText text) {
    try {
      return Optional.of(GoDuration.parse(text.value()));
    } catch (IllegalArgumentException e) {
      problems.error(entry.keyPosition(), "error parsing " + field + ": " + e.getMessage());
      return Optional.empty();
    }
  }

  private static long parseSize(String text) {
    if (text.isEmpty()) {
      return 0;
    }
    int shift =
        switch (text.charAt(text.length() - 1)) {
          case 'K' -> 10;
          case 'M' -> 20;
          case 'G' -> 30;
          case 'T' -> 40;
          default ->
              throw new IllegalArgumentException("sizes defined as strings must end in K, M, G, T");
        };
    String digits = text.substring(0, text.length() - 1);
    try {
      return Math.multiplyExact(Long.parseLong(digits), 1L << shift);
    } catch (NumberFormatException | ArithmeticException e) {
      throw new IllegalArgumentException("\"" + text + "\" is not a size like 64M", e);
    }
  }
}
