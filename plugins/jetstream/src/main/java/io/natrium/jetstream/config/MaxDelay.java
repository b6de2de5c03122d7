package io.natrium.jetstream.config;

import io.natrium.spi.config.GoDuration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads from a consumer's metadata how far behind it may be before it counts as late. Pure. */
@NullMarked
public final class MaxDelay {

  public static final String KEY = "natrium.max_delay";

  /** Go's durations end at hours, so days are split off: {@code 7d}, {@code 1d12h}. */
  private static final Pattern DAYS = Pattern.compile("([0-9]{1,5})d([0-9].*[a-z])?");

  private MaxDelay() {}

  /** Empty if the key is absent or invalid. Releases before 0.4.0 stored any value unchecked. */
  public static Optional<Duration> of(Map<String, String> metadata) {
    return Optional.ofNullable(metadata.get(KEY))
        .flatMap(MaxDelay::parse)
        .filter(delay -> delay.compareTo(Duration.ZERO) > 0);
  }

  static Optional<Duration> parse(String text) {
    try {
      Matcher days = DAYS.matcher(text);
      if (!days.matches()) {
        return Optional.of(GoDuration.parse(text));
      }
      String rest = days.group(2);
      Duration hours = rest == null ? Duration.ZERO : GoDuration.parse(rest);
      return Optional.of(hours.plusDays(Long.parseLong(days.group(1))));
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
