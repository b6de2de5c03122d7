package io.natrium.shared.config.section;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads {@code required_plugins}: the IDs of the plugins without which the server does not start,
 * and admits no new client. Runs on the conductor.
 */
public final class RequiredPlugins implements ConfigSection<List<String>> {

  private static final String KEY = "required_plugins";

  private final Function<String, Optional<String>> absence;

  /**
   * Makes the section.
   *
   * @param absence why a plugin cannot be used, as words that follow "which"; empty if it can be
   */
  public RequiredPlugins(Function<String, Optional<String>> absence) {
    this.absence = absence;
  }

  /** What a configuration names; errors are left to the section's own reading. */
  public static List<String> in(ConfigMap root) {
    return ConfigFields.of(root, new Problems()).texts(KEY).orElse(List.of());
  }

  /** The error for a plugin, given words that follow "which". */
  public static String complaint(String id, String why) {
    return KEY + " names plugin " + Quoted.of(id) + ", which " + why;
  }

  @Override
  public String name() {
    return KEY;
  }

  @Override
  public Set<String> keys() {
    return Set.of("required_plugins");
  }

  @Override
  public List<String> defaults() {
    return List.of();
  }

  @Override
  public List<String> read(ConfigFields fields, Problems problems) {
    return List.copyOf(fields.texts("required_plugins").orElse(List.of()));
  }

  /** A mistyped ID must not lock everybody out of a running server. */
  @Override
  public ReloadPlan plan(List<String> from, List<String> to) {
    for (String id : to) {
      Optional<String> why = from.contains(id) ? Optional.empty() : absence.apply(id);
      if (why.isPresent()) {
        return ReloadPlan.reject(complaint(id, why.get()));
      }
    }
    return ReloadPlan.unchanged(); // the plugin host reads the value in force
  }
}
