package io.natrium.shared.config.section;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.util.Set;

/**
 * Reads {@code plugin_restarts}: how often in a row a failed plugin is restarted. Runs on the
 * conductor.
 */
public final class PluginRestarts implements ConfigSection<Integer> {

  private static final int DEFAULT = 5;

  @Override
  public String name() {
    return "plugin_restarts";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugin_restarts");
  }

  @Override
  public Integer defaults() {
    return DEFAULT;
  }

  @Override
  public Integer read(ConfigFields fields, Problems problems) {
    int max = fields.smallInteger("plugin_restarts").orElse(DEFAULT);
    if (max < 0) {
      problems.error(
          fields.positionOf("plugin_restarts"),
          "plugin_restarts must not be negative; 0 switches restarts off");
    }
    return max;
  }

  @Override
  public ReloadPlan plan(Integer from, Integer to) {
    return ReloadPlan.unchanged(); // the value in force is read at each failure
  }
}
