package io.natrium.shared.config;

import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Position;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Builds the tree of one text from its tokens. Used by one thread for one text. */
final class TreeBuilder {

  /**
   * Deeper nesting than any sane file has; keeps readers that recurse from running out of stack.
   */
  static final int MAX_DEPTH = 256;

  /** A map or list that is still open: exactly one of the two is set. */
  private static final class Frame {
    final ConfigMap.Builder map;
    final List<ConfigValue> list;
    final Position position;
    Token key;

    Frame(ConfigMap.Builder map, List<ConfigValue> list, Position position) {
      this.map = map;
      this.list = list;
      this.position = position;
    }

    ConfigValue build() {
      return map != null ? map.build() : new ConfigList(list, position);
    }
  }

  private final String file;
  private final Consumer<String> warnings;
  private final Deque<Frame> open = new ArrayDeque<>();

  TreeBuilder(String file, Consumer<String> warnings) {
    this.warnings = warnings;
    this.file = file;
    startMapAt(file.isEmpty() ? Position.none() : new Position(file, 1, 0));
  }

  String file() {
    return file;
  }

  Position positionOf(Token token) {
    return positionAt(token.line(), token.column());
  }

  Position positionAt(int line, int column) {
    int first = file.isEmpty() && line == 1 ? 1 : 0;
    return new Position(file, line, column + first);
  }

  void key(Token token) {
    open.peek().key = token;
  }

  void startMap(Token token) {
    startMapAt(positionOf(token));
  }

  private void startMapAt(Position position) {
    push(new Frame(ConfigMap.builder(position), null, position));
  }

  void startList(Token token) {
    push(new Frame(null, new ArrayList<>(), positionOf(token)));
  }

  private void push(Frame frame) {
    if (open.size() > MAX_DEPTH) {
      throw new ConfigSyntaxException(
          frame.position, "maps and lists are nested deeper than " + MAX_DEPTH);
    }
    open.push(frame);
  }

  /** Closes the innermost map or list and makes it a value of what is around it. */
  void end(Token token) {
    Frame closed = open.pop();
    if (closed.key != null) {
      throw new ConfigSyntaxException(
          positionOf(closed.key), "key \"" + closed.key.text() + "\" has no value");
    }
    value(closed.build());
  }

  void value(ConfigValue value) {
    Frame frame = open.peek();
    if (frame.list != null) {
      frame.list.add(value);
      return;
    }
    merge(new ConfigMap.Entry(frame.key.text(), positionOf(frame.key), value, false));
    frame.key = null;
  }

  /** Takes an entry of this text or of an included file. */
  void merge(ConfigMap.Entry entry) {
    ConfigMap.Builder map = open.peek().map;
    if (open.size() == 1 && ConfigMap.fold(entry.key()).equals("plugins")) {
      map.put(withFormerPlugins(entry, map.build()));
      return;
    }
    ConfigMap.Entry former = map.get(entry.key()).orElse(null);
    if (former != null && !former.usedAsVariable()) {
      keepRestrictions(former, entry);
    }
    // Overriding a value is usual, but whoever repeats one of these lists means to add to it.
    if (former != null
        && !former.usedAsVariable()
        && former.value() instanceof ConfigList lost
        && (lost.values().stream().anyMatch(ConfigMap.class::isInstance)
            || ConfigMap.fold(entry.key()).equals("required_plugins"))
        && !lost.sameContent(entry.value())) {
      warnings.accept(
          "%s: %s replaces the list at %s; join the two, or remove one"
              .formatted(entry.keyPosition(), Quoted.of(entry.key()), former.keyPosition()));
    }
    map.put(entry);
  }

  private static void keepRestrictions(ConfigMap.Entry former, ConfigMap.Entry entry) {
    Optional<String> dropped = Restrictions.dropped(former, entry);
    if (dropped.isPresent()) {
      throw new ConfigSyntaxException(
          entry.keyPosition(),
          "%s replaces the one at %s, and would drop %s; join the two, or remove one"
              .formatted(Quoted.of(entry.key()), former.keyPosition(), dropped.get()));
    }
  }

  /**
   * A second {@code plugins} block adds to the first. If it replaced that, as other blocks do, the
   * options of one plugin could switch off another that guards the server.
   */
  private static ConfigMap.Entry withFormerPlugins(ConfigMap.Entry entry, ConfigMap root) {
    ConfigMap.Entry former = root.find(entry.key()).orElse(null);
    if (former == null
        || former.usedAsVariable()
        || !(former.value() instanceof ConfigMap first)
        || !(entry.value() instanceof ConfigMap second)) {
      return entry;
    }
    ConfigMap.Builder both = first.toBuilder();
    second.entries().forEach(both::put);
    return entry.with(both.build());
  }

  /**
   * Looks a variable up from the innermost open map outwards, and marks the key it finds as used.
   */
  Optional<ConfigValue> variable(String name) {
    Iterator<Frame> inside = open.iterator();
    while (inside.hasNext()) {
      Frame frame = inside.next();
      if (frame.map == null) {
        continue;
      }
      Optional<ConfigMap.Entry> entry = frame.map.get(name);
      if (entry.isPresent()) {
        frame.map.markUsedAsVariable(name);
        return entry.map(ConfigMap.Entry::value);
      }
    }
    return Optional.empty();
  }

  /** Ends the text. A closing brace may stand alone at its end, as nats-server tolerates it. */
  ConfigMap finish(Token end) {
    Frame root = open.pop();
    boolean dangling = root.key != null && !root.key.text().equals("}");
    if (!open.isEmpty() || dangling) {
      Position position = positionOf(end);
      throw new ConfigSyntaxException(position, "config is invalid (" + position + ")");
    }
    return root.map.build();
  }
}
