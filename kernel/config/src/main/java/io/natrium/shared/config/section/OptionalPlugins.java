package io.natrium.shared.config.section;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.util.List;
import java.util.Set;

/**
 * Reads {@code optional_plugins}: the ids or file names of the plugin jars whose refusal does not
 * end the start, or {@code "*"} for all. Runs on the conductor.
 */
public final class OptionalPlugins implements ConfigSection<Set<String>> {

  public static final String ANY = "*";

  /** What a configuration names; errors are left to the section's own reading. */
  static Set<String> in(ConfigMap root) {
    Problems reportedElsewhere = new Problems();
    return new OptionalPlugins().read(ConfigFields.of(root, reportedElsewhere), reportedElsewhere);
  }

  @Override
  public String name() {
    return "optional_plugins";
  }

  @Override
  public Set<String> keys() {
    return Set.of("optional_plugins");
  }

  @Override
  public Set<String> defaults() {
    return Set.of();
  }

  @Override
  public Set<String> read(ConfigFields fields, Problems problems) {
    return Set.copyOf(fields.texts("optional_plugins").orElse(List.of()));
  }

  @Override
  public ReloadPlan plan(Set<String> from, Set<String> to) {
    return ReloadPlan.unchanged(); // it matters at the next start
  }
}
