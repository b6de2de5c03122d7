package io.natrium.shared.config;

import io.natrium.spi.config.ConfigDecimal;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problem;
import io.natrium.spi.config.Problems;
import io.natrium.spi.wire.Quoted;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a configuration took from environment variables. People keep secrets there because a log is
 * read by many, so messages name the variable in place of what it holds: {@code $NAME}. Sections
 * need not know where a value came from; their messages are changed on their way out.
 *
 * <p>Made for one tree once there is a message, used by one thread.
 */
public final class EnvironmentValues {

  private static final String MARK = "$";

  /** A shorter value is no secret, and may be a part of any message. */
  private static final int SHORTEST_SECRET = 4;

  private static final Pattern QUOTED =
      Pattern.compile("(?<=\")[^\"]+(?=\")|(?<=')[^']+(?=')|(?<=\\[)[^\\]]+(?=\\])");

  /** By text the variable it came from, as {@code $NAME}. */
  private final Map<String, String> variables = new LinkedHashMap<>();

  /** Fields whose value, or a part of it, came from variables. */
  private final Map<Position, Set<String>> fields = new HashMap<>();

  private EnvironmentValues(ConfigMap root) {
    add(root, new HashSet<>());
  }

  /** Finds them in a tree. */
  public static EnvironmentValues in(ConfigMap root) {
    return new EnvironmentValues(root);
  }

  /** The name of the file in the positions of what a variable holds. */
  static String fileOf(String variable) {
    return MARK + variable;
  }

  /** The same problems in words that hold no value of the environment. */
  public Problems hide(Problems problems) {
    if (variables.isEmpty()) {
      return problems;
    }
    Problems hidden = new Problems();
    problems.warnings().forEach(one -> hidden.warning(one.position(), hide(one)));
    problems.errors().forEach(one -> hidden.error(one.position(), hide(one)));
    problems.advice().forEach(one -> hidden.advice(one.position(), hide(one)));
    return hidden;
  }

  /** A message without the whole values. */
  public String hide(String message) {
    String hidden = message;
    for (Map.Entry<String, String> value : variables.entrySet()) {
      String text = value.getKey();
      if (text.length() >= SHORTEST_SECRET && hidden.contains(text)) {
        hidden =
            Pattern.compile("(?<!\\w)" + Pattern.quote(text) + "(?!\\w)")
                .matcher(hidden)
                .replaceAll(Matcher.quoteReplacement(value.getValue()));
      }
    }
    return hidden;
  }

  /** Where the problem is about such a value, no part of it may be quoted either. */
  private String hide(Problem problem) {
    String whole = hide(problem.text());
    Position position = problem.position();
    Set<String> concerned =
        position.file().startsWith(MARK)
            ? Set.of(position.file())
            : fields.getOrDefault(position, Set.of());
    if (concerned.isEmpty()) {
      return whole;
    }
    return QUOTED
        .matcher(whole)
        .replaceAll(quoted -> Matcher.quoteReplacement(hidePart(quoted.group(), concerned)));
  }

  private String hidePart(String quoted, Set<String> concerned) {
    for (Map.Entry<String, String> value : variables.entrySet()) {
      if (concerned.contains(value.getValue()) && value.getKey().contains(quoted)) {
        return value.getValue();
      }
    }
    return quoted;
  }

  /** Collects texts; {@code found} gets the variables that the value itself came from. */
  private void add(ConfigValue value, Set<String> found) {
    if (value instanceof ConfigMap map) {
      for (ConfigMap.Entry entry : map.entries()) {
        note(entry.key(), entry.keyPosition(), new HashSet<>());
        Set<String> below = new HashSet<>();
        add(entry.value(), below);
        if (!below.isEmpty()) {
          fields.put(entry.keyPosition(), below);
        }
      }
    } else if (value instanceof ConfigList list) {
      list.values().forEach(element -> add(element, found));
    } else if (value instanceof ConfigText text) {
      note(text.value(), text.position(), found);
    } else if (value instanceof ConfigInteger number) {
      note(Long.toString(number.value()), number.position(), found);
    } else if (value instanceof ConfigDecimal number) {
      note(Double.toString(number.value()), number.position(), found);
    }
  }

  private void note(String text, Position position, Set<String> found) {
    if (position.file().startsWith(MARK) && !text.isEmpty()) {
      variables.put(text, position.file());
      String quoted = Quoted.of(text);
      variables.put(quoted.substring(1, quoted.length() - 1), position.file());
      found.add(position.file());
    }
  }
}
