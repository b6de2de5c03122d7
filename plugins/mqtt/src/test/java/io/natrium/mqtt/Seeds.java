package io.natrium.mqtt;

import java.util.stream.LongStream;

/**
 * The seeds of the random tests: {@code natrium.test.seeds} of them, from {@code natrium.test.seed}
 * on.
 */
public final class Seeds {
  public static final String ALL = "io.natrium.mqtt.Seeds#all";

  private Seeds() {}

  public static LongStream all() {
    long first = Long.getLong("natrium.test.seed", 1);
    return LongStream.range(first, first + Integer.getInteger("natrium.test.seeds", 4));
  }
}
