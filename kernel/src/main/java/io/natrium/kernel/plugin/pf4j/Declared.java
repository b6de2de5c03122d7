package io.natrium.kernel.plugin.pf4j;

import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.ServerPlugin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Notes what a plugin declares, and reads no configuration. Thread: one. */
public final class Declared implements Declaration {

  private final TreeSet<String> keys = new TreeSet<>();
  private final TreeSet<String> provides = new TreeSet<>();
  private final TreeSet<String> uses = new TreeSet<>();
  private final List<String> others = new ArrayList<>();

  private Declared() {}

  /** Lets a plugin declare, on the calling thread. */
  public static Declared by(ServerPlugin plugin) {
    Declared declared = new Declared();
    plugin.declare(declared);
    return declared;
  }

  /** Configuration keys that it owns. */
  public List<String> keys() {
    return List.copyOf(keys);
  }

  /** Services that it publishes. */
  public List<String> provides() {
    return List.copyOf(provides);
  }

  /** Services that it asks for, a question mark after those it can do without. */
  public List<String> uses() {
    return List.copyOf(uses);
  }

  @Override
  public <T> ConfigHandle<T> section(ConfigSection<T> section) {
    others.add("section " + section.name());
    keys.addAll(section.keys());
    return new ConfigHandle<>() {
      @Override
      public T get() {
        throw new IllegalStateException("the options are known from start on, not in declare");
      }

      @Override
      public boolean configured() {
        return false;
      }
    };
  }

  @Override
  public <T> Declaration provides(Class<T> service) {
    provides.add(service.getName());
    return this;
  }

  @Override
  public <T> Declaration uses(Class<T> service, boolean required) {
    uses.add(service.getName() + (required ? "" : "?"));
    return this;
  }

  @Override
  public <T> Declaration usesAll(Class<T> service, Consumer<List<T>> listener) {
    return uses(service, false);
  }

  @Override
  public Declaration authenticates() {
    others.add("authenticates");
    return this;
  }

  @Override
  public Declaration drainsFirst() {
    others.add("drains first");
    return this;
  }

  @Override
  public Declaration startWithin(Duration limit) {
    others.add("starts within " + limit);
    return this;
  }

  /** All of it, so that two declarations can be compared. */
  @Override
  public String toString() {
    return "keys " + keys + ", provides " + provides + ", uses " + uses + ", " + others;
  }
}
