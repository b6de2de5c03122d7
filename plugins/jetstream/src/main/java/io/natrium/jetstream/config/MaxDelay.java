package io.natrium.jetstream.config;

import io.natrium.spi.config.GoDuration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The metadata key for the delay that is normal for a consumer. Pure. */
@NullMarked
public final class MaxDelay {

  public static final String KEY = "natrium.max_delay";

  private static final Pattern DAYS = Pattern.compile("[0-9]{1,5}d");

  private MaxDelay() {}

  /** Empty without the key, and if an earlier release has stored an invalid value. */
  public static Optional<Duration> of(Map<String, String> metadata) {
    return Optional.ofNullable(metadata.get(KEY))
        .flatMap(MaxDelay::parse)
        .filter(delay -> delay.compareTo(Duration.ZERO) > 0);
  }

  private static Optional<Duration> parse(String text) {
    try {
      return Optional.of(
          DAYS.matcher(text).matches()
              ? Duration.ofDays(Long.parseLong(text, 0, text.length() - 1, 10))
              : GoDuration.parse(text));
    } catch (IllegalArgumentException | ArithmeticException malformed) {
      return Optional.empty();
    }
  }

  static Optional<String> problem(Map<String, String> metadata) {
    return metadata.containsKey(KEY) && of(metadata).isEmpty()
        ? Optional.of("metadata " + KEY + " must be a positive duration, such as 90s, 2h or 7d")
        : Optional.empty();
  }

  /** Rejects a request with an invalid value. */
  public static void check(ConsumerConfig config) {
    Optional<String> problem = problem(config.metadata());
    ErrorCode.CONSUMER_CREATE_FAILED.when(problem.isPresent(), problem.orElse(""));
  }
}
