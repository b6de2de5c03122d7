package io.natrium.shared.link.config;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.link.WriteRule;
import io.natrium.spi.plugin.ServerProfile;
import java.time.Duration;
import java.util.Optional;

/**
 * Times of the connections to other servers. Immutable.
 *
 * @param connectRetries how often to try again to reach a server that others have named
 * @param connectBackoff true to wait longer after each failure
 * @param pingInterval empty for the server's
 * @param pingMax pings without an answer after which a connection is closed; 0 for the server's
 */
public record LinkTiming(
    int connectRetries,
    boolean connectBackoff,
    Optional<Duration> pingInterval,
    int pingMax,
    WriteRule writes) {

  /** The times of a block that names none. */
  public static final LinkTiming STANDARD =
      new LinkTiming(0, false, Optional.empty(), 0, WriteRule.SERVER);

  /** Reads the fields about retries, pings and writes. */
  public static LinkTiming read(ConfigFields block) {
    return new LinkTiming(
        Math.max(0, block.count("connect_retries").orElse(0)),
        block.bool("connect_backoff").orElse(false),
        block
            .durationOrSeconds("ping_interval")
            .filter(time -> !time.isZero() && !time.isNegative()),
        Math.max(0, block.count("ping_max").orElse(0)),
        writes(block));
  }

  /** Reads {@code write_deadline} and {@code write_timeout}. */
  public static WriteRule writes(ConfigFields block) {
    Optional<Boolean> closes =
        switch (block.text("write_timeout").orElse("default")) {
          case "default" -> Optional.empty();
          case "close" -> Optional.of(true);
          case "retry" -> Optional.of(false);
          default -> {
            block.error("write_timeout", "write_timeout must be 'default', 'close' or 'retry'");
            yield Optional.empty();
          }
        };
    return new WriteRule(
        block.durationOrSeconds("write_deadline").filter(time -> !time.isZero()), closes);
  }

  /** True if the block names a longer interval between pings. */
  public boolean pingsLessOftenThan(Duration longest) {
    return pingInterval.filter(time -> time.compareTo(longest) > 0).isPresent();
  }

  /** The pings of the block, or else those of the server, at most {@code longest} apart. */
  public PingRule pings(Optional<ServerProfile> server, Duration longest) {
    Duration interval =
        pingInterval.or(() -> server.map(ServerProfile::pingInterval)).orElse(longest);
    return new PingRule(
        interval.compareTo(longest) < 0 ? interval : longest,
        pingMax > 0 ? pingMax : server.map(ServerProfile::pingMax).orElse(2));
  }
}
