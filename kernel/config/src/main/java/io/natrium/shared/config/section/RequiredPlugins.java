package io.natrium.shared.config.section;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads {@code required_plugins}: the IDs of the plugins without which the server does not start,
 * and admits no new client. Runs on the conductor.
 */
public final class RequiredPlugins implements ConfigSection<List<String>> {

  private static final String KEY = "required_plugins";

  /** Judges the plugins of a running server. */
  public interface Absence {

    /**
     * Says why a plugin cannot be used, as words that follow "which"; empty if it can be.
     *
     * @param configured whether the configuration has keys of a section
     */
    Optional<String> of(String id, Predicate<ConfigSection<?>> configured);
  }

  private final Absence absence;

  /** Makes the section. */
  public RequiredPlugins(Absence absence) {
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

  /** A reload must not take its keys from a required authenticator, which would open the server. */
  @Override
  public void check(List<String> own, ConfigView all, Problems problems) {
    Reading keys = new Reading(all.root(), Map.of());
    for (String id : own) {
      if (absence.of(id, any -> true).isEmpty()) {
        absence
            .of(id, keys::configures)
            .ifPresent(
                why ->
                    problems.error(
                        ConfigFields.of(all.root(), problems).positionOf(KEY), complaint(id, why)));
      }
    }
  }

  /** A mistyped ID must not lock everybody out of a running server. */
  @Override
  public ReloadPlan plan(List<String> from, List<String> to) {
    for (String id : to) {
      Optional<String> why = from.contains(id) ? Optional.empty() : absence.of(id, any -> true);
      if (why.isPresent()) {
        return ReloadPlan.reject(complaint(id, why.get()));
      }
    }
    return ReloadPlan.unchanged(); // the plugin host reads the value in force
  }
}
