package io.natrium.spi.monitor;

import io.natrium.spi.Stable;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One value of the gauge {@code natrium_<name>}. The server adds the label {@code server_id}.
 *
 * @param name a letter, then letters, digits and underscores; so are the names of the labels
 */
@Stable
public record Metric(String name, Map<String, String> labels, double value) {

  private static final Pattern NAME = Pattern.compile("[a-zA-Z]\\w*");

  /** Throws an IllegalArgumentException for an invalid name. */
  public Metric {
    labels = Map.copyOf(labels);
    check(name);
    labels.keySet().forEach(Metric::check);
  }

  private static void check(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException('"' + name + "\" does not match " + NAME);
    }
  }
}
