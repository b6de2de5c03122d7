package io.natrium.shared.config.section;

import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** What all sections read from one tree. Immutable. */
public final class Reading implements ConfigView {

  private final ConfigMap root;
  private final Map<ConfigSection<?>, Object> values;
  private final Function<Class<?>, Set<String>> providers;

  Reading(ConfigMap root, Map<ConfigSection<?>, Object> values) {
    this(root, values, service -> Set.of());
  }

  private Reading(
      ConfigMap root,
      Map<ConfigSection<?>, Object> values,
      Function<Class<?>, Set<String>> providers) {
    this.providers = providers;
    this.root = root;
    this.values = new LinkedHashMap<>(values);
  }

  @Override
  public ConfigMap root() {
    return root;
  }

  @Override
  public <T> Optional<T> section(String section, Class<T> type) {
    for (Map.Entry<ConfigSection<?>, Object> entry : values.entrySet()) {
      if (entry.getKey().name().equals(section) && type.isInstance(entry.getValue())) {
        return Optional.of(type.cast(entry.getValue()));
      }
    }
    return Optional.empty();
  }

  @Override
  public Set<String> providers(Class<?> service) {
    return providers.apply(service);
  }

  /** Returns a reading that knows the plugins. */
  Reading with(Function<Class<?>, Set<String>> known) {
    return new Reading(root, values, known);
  }

  /**
   * Returns what a section read.
   *
   * @return the value; empty when the section was not registered at the time of reading
   */
  @SuppressWarnings("unchecked") // a section's own read() or defaults() made the value
  public <T> Optional<T> value(ConfigSection<T> section) {
    return Optional.ofNullable((T) values.get(section));
  }

  /** Tells whether the user wrote anything for a section. */
  public boolean configures(ConfigSection<?> section) {
    return section.keys().stream().anyMatch(this::hasPath);
  }

  private boolean hasPath(String key) {
    int dot = key.indexOf('.');
    if (dot < 0) {
      return has(key);
    }
    return root.block(key.substring(0, dot))
        .flatMap(block -> block.find(key.substring(dot + 1)))
        .isPresent();
  }

  /**
   * Returns a reading of another tree, in which the sections that are there keep what they read.
   */
  public Reading on(ConfigMap tree) {
    return new Reading(tree, values);
  }

  /** Returns a reading in which a section has a value. */
  public <T> Reading with(ConfigSection<T> section, T value) {
    Map<ConfigSection<?>, Object> more = new LinkedHashMap<>(values);
    more.put(section, value);
    return new Reading(root, more);
  }

  /** Returns a reading without a section. */
  public Reading without(ConfigSection<?> section) {
    Map<ConfigSection<?>, Object> fewer = new LinkedHashMap<>(values);
    fewer.remove(section);
    return new Reading(root, fewer);
  }
}
