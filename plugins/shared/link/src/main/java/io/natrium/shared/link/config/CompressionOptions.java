package io.natrium.shared.link.config;

import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * How links to other servers are compressed. Immutable.
 *
 * @param thresholds up to which round trip {@link CompressionMode#S2_AUTO} chooses each level; zero
 *     leaves a level out
 */
public record CompressionOptions(CompressionMode mode, List<Duration> thresholds) {

  /** Levels to choose from: uncompressed, fast, better, best. */
  private static final int LEVELS = 4;

  private static final List<Duration> STANDARD =
      List.of(Duration.ofMillis(10), Duration.ofMillis(50), Duration.ofMillis(100));

  public CompressionOptions {
    thresholds = List.copyOf(thresholds);
  }

  /** A mode with the standard thresholds. */
  public static CompressionOptions of(CompressionMode mode) {
    return new CompressionOptions(mode, STANDARD);
  }

  /** Reads {@code compression}: a mode, a boolean, or a block with both fields. */
  public static CompressionOptions read(
      ConfigFields block, CompressionMode on, CompressionMode absent) {
    ConfigValue value = block.value("compression").orElse(null);
    if (value == null) {
      return of(absent);
    } else if (value instanceof ConfigBoolean flag) {
      return of(flag.value() ? on : CompressionMode.OFF);
    } else if (value instanceof ConfigText text) {
      return of(mode(block, "compression", text.value(), on, absent));
    } else if (!(value instanceof ConfigMap)) {
      block.error(
          "compression",
          "field \"compression\" should be a boolean or a structure, got " + value.kind());
      return of(absent);
    }
    ConfigFields fields = block.fields("compression").orElseThrow();
    CompressionMode mode =
        fields.text("mode").map(text -> mode(fields, "mode", text, on, absent)).orElse(absent);
    String[] names = {"rtt_thresholds", "thresholds", "rtts", "rtt"};
    List<Duration> limits =
        fields.texts(names).map(texts -> durations(fields, names[0], texts)).orElse(STANDARD);
    fields.finish();
    return new CompressionOptions(mode, limits.isEmpty() ? STANDARD : limits);
  }

  private static CompressionMode mode(
      ConfigFields fields, String name, String text, CompressionMode on, CompressionMode absent) {
    if (text.isEmpty()) {
      return absent;
    }
    return CompressionMode.parse(text, on)
        .orElseGet(
            () -> {
              fields.error(name, "unsupported compression mode \"" + text + '"');
              return absent;
            });
  }

  private static List<Duration> durations(ConfigFields fields, String name, List<String> texts) {
    List<Duration> limits = new ArrayList<>();
    for (String text : texts) {
      try {
        limits.add(GoDuration.parse(text));
      } catch (IllegalArgumentException wrong) {
        fields.error(name, wrong.getMessage());
      }
    }
    if (limits.size() > LEVELS) {
      fields.error(name, "compression mode \"s2_auto\" should have no more than 4 RTT thresholds");
    }
    Duration former = Duration.ZERO;
    for (Duration limit : limits) {
      if (limit.isNegative() || (!limit.isZero() && limit.compareTo(former) <= 0)) {
        fields.error(name, "RTT thresholds have to grow, and 0 leaves a level out");
      }
      former = limit.isZero() ? former : limit;
    }
    return limits;
  }

  /** The level for a round trip, where the mode is {@link CompressionMode#S2_AUTO}. */
  public CompressionMode levelFor(Duration roundTrip) {
    int level = 0;
    while (level < thresholds.size() && roundTrip.compareTo(thresholds.get(level)) > 0) {
      level++;
    }
    if (level == thresholds.size() && level < LEVELS - 1) {
      level--; // shorter lists end with the last level that they name
    }
    return CompressionMode.level(level);
  }
}
