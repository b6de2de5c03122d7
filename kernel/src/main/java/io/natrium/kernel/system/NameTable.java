package io.natrium.kernel.system;

import io.natrium.spi.Registration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Values by name, where Natrium and a third party may hold the same name. A release can thus take a
 * new name without failing a plugin that has it already. Thread: any; lookups never wait.
 */
final class NameTable<T> {

  /** Who holds a name, in rising precedence. */
  enum Holder {
    KERNEL,
    BUNDLED_PLUGIN,
    THIRD_PARTY
  }

  private static final Logger LOG = LoggerFactory.getLogger(NameTable.class);

  private final String what;
  private final BinaryOperator<T> merge;
  private final Map<String, Map<Holder, T>> held = new HashMap<>();
  private final Map<String, T> effective = new ConcurrentSkipListMap<>();

  /** A table in which the value of the higher precedence replaces the other. */
  NameTable(String what) {
    this(what, (lower, higher) -> higher);
  }

  NameTable(String what, BinaryOperator<T> merge) {
    this.what = what;
    this.merge = merge;
  }

  synchronized Registration add(Holder holder, String name, T value) {
    Map<Holder, T> values = held.computeIfAbsent(name, absent -> new EnumMap<>(Holder.class));
    if (values.putIfAbsent(holder, value) != null) {
      throw new IllegalStateException(
          what + " " + name + " is already registered; choose another name");
    }
    if (values.containsKey(Holder.BUNDLED_PLUGIN) && values.containsKey(Holder.THIRD_PARTY)) {
      LOG.warn("Both Natrium and a third-party plugin register the {} {}", what, name);
    }
    resolve(name, values);
    return () -> remove(holder, name, value);
  }

  private synchronized void remove(Holder holder, String name, T value) {
    Map<Holder, T> values = held.get(name);
    if (values != null && values.remove(holder, value)) {
      resolve(name, values);
    }
  }

  private void resolve(String name, Map<Holder, T> values) {
    if (values.isEmpty()) {
      held.remove(name);
      effective.remove(name);
    } else {
      effective.put(name, values.values().stream().reduce(merge).orElseThrow());
    }
  }

  /** A live view, in the order of the names. */
  Map<String, T> view() {
    return Collections.unmodifiableMap(effective);
  }
}
