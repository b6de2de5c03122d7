package io.natrium.kernel.config;

import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Values from the command line (or a builder), laid over the tree of the file before any section
 * reads it, at start and again on every reload, so that a flag always wins over the file.
 *
 * <p>A path names a key, or a key inside of blocks with dots between: {@code cluster.name}. A value
 * set here counts as written last, so that {@code port} wins over a {@code listen} in the file.
 * Immutable.
 */
public final class Overlay {

  /** One change: a null value removes. */
  private record Change(List<String> path, ConfigValue value, List<String> aliases) {}

  private final List<UnaryOperator<ConfigMap>> changes;

  private Overlay(List<UnaryOperator<ConfigMap>> changes) {
    this.changes = List.copyOf(changes);
  }

  /** Changes nothing. */
  public static Overlay none() {
    return new Overlay(List.of());
  }

  /**
   * Sets a value of the tree's own types.
   *
   * @param aliases other names of the last key, removed so that they cannot contradict
   */
  public Overlay set(String path, ConfigValue value, String... aliases) {
    return plus(new Change(List.of(path.split("\\.")), value, List.of(aliases)));
  }

  public Overlay text(String path, String value, String... aliases) {
    return set(path, new ConfigText(value, Position.none()), aliases);
  }

  public Overlay integer(String path, long value, String... aliases) {
    return set(path, new ConfigInteger(value, Position.none()), aliases);
  }

  public Overlay bool(String path, boolean value, String... aliases) {
    return set(path, new ConfigBoolean(value, Position.none()), aliases);
  }

  public Overlay texts(String path, List<String> values, String... aliases) {
    List<ConfigValue> elements = new ArrayList<>(values.size());
    values.forEach(value -> elements.add(new ConfigText(value, Position.none())));
    return set(path, new ConfigList(elements, Position.none()), aliases);
  }

  /** Removes a key. */
  public Overlay remove(String path, String... aliases) {
    return plus(new Change(List.of(path.split("\\.")), null, List.of(aliases)));
  }

  /** Binds every listener that names no host to 127.0.0.1, as befits the server of a test. */
  public Overlay loopbackByDefault() {
    return then(new Overlay(List.of(LoopbackDefault::apply)));
  }

  /** Lays another overlay over this one; the other wins. */
  public Overlay then(Overlay other) {
    List<UnaryOperator<ConfigMap>> both = new ArrayList<>(changes);
    both.addAll(other.changes);
    return new Overlay(both);
  }

  /** Lays the values over a tree. */
  public ConfigMap apply(ConfigMap root) {
    ConfigMap result = root;
    for (UnaryOperator<ConfigMap> change : changes) {
      result = change.apply(result);
    }
    return result;
  }

  private static ConfigMap apply(ConfigMap map, Change change, int depth) {
    String key = change.path.get(depth);
    ConfigMap.Builder builder = map.toBuilder();
    if (depth == change.path.size() - 1) {
      builder.remove(key);
      change.aliases.forEach(builder::remove);
      if (change.value != null) {
        builder.put(key, Position.none(), change.value);
      }
      return builder.build();
    }
    ConfigMap.Entry entry = map.find(key).orElse(null);
    if (entry != null && entry.value() instanceof ConfigMap inner) {
      return builder.put(entry.with(apply(inner, change, depth + 1))).build();
    }
    if (change.value == null) {
      return map;
    }
    return builder
        .remove(key)
        .put(key, Position.none(), apply(ConfigMap.empty(), change, depth + 1))
        .build();
  }

  private Overlay plus(Change change) {
    return then(new Overlay(List.of(root -> apply(root, change, 0))));
  }
}
