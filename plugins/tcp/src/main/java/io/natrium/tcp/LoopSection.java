package io.natrium.tcp;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.util.Set;

/** Reads {@code event_loops}, which is 0 if it is not set. Thread: any. */
final class LoopSection implements ConfigSection<Integer> {

  private static final String KEY = "event_loops";
  private static final int MAX_LOOPS = 1024;

  @Override
  public String name() {
    return KEY;
  }

  @Override
  public Set<String> keys() {
    return Set.of(KEY);
  }

  @Override
  public Integer defaults() {
    return 0;
  }

  @Override
  public Integer read(ConfigFields fields, Problems problems) {
    long count = fields.integer(KEY).orElse(0);
    if (count < 0 || count > MAX_LOOPS) {
      fields.error(
          KEY,
          "%s must be from 1 to %d, or 0 for the default, got %d".formatted(KEY, MAX_LOOPS, count));
      return 0;
    }
    return (int) count;
  }

  /** A connection stays on its loop for life. */
  @Override
  public ReloadPlan plan(Integer from, Integer to) {
    return from.equals(to)
        ? ReloadPlan.unchanged()
        : new ReloadPlan.Reject(
            "config reload not supported for %s: old=%d, new=%d".formatted(KEY, from, to));
  }
}
