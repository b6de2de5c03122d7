package io.natrium.kernel.config;

import io.natrium.shared.config.section.Reading;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problem;
import java.util.List;

/**
 * A configuration that every section accepted. Immutable.
 *
 * @param origin where it was read from
 * @param reading what the sections read
 * @param digest as {@code -t} prints it; empty for a text that is not only tested
 * @param warnings to be logged, or told by the test
 */
public record LoadedConfig(
    ConfigOrigin origin, Reading reading, String digest, List<Problem> warnings) {

  public LoadedConfig {
    warnings = List.copyOf(warnings);
  }

  /** The same with other values. */
  LoadedConfig with(Reading other) {
    return new LoadedConfig(origin, other, digest, warnings);
  }

  /**
   * Returns what a section read.
   *
   * @throws IllegalArgumentException when the section was not registered at the time of loading
   */
  public <T> T value(ConfigSection<T> section) {
    return reading
        .value(section)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "section \"" + section.name() + "\" was not registered"));
  }
}
