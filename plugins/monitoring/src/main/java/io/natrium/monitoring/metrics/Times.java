package io.natrium.monitoring.metrics;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the times and durations of documents. Pure. */
final class Times {

  private static final Pattern PART = Pattern.compile("([\\d.]+)(ns|µs|us|ms|y|d|h|m|s)");
  private static final double MILLI = 1e-3;
  private static final double MICRO = 1e-6;
  private static final double NANO = 1e-9;

  private Times() {}

  /** Milliseconds since 1970, -1 for what is no time. */
  static double millis(String time) {
    try {
      return Instant.parse(time).toEpochMilli();
    } catch (DateTimeParseException other) {
      return -1;
    }
  }

  /** Seconds from one time to another. */
  static double between(String from, String to) {
    return Duration.between(Instant.parse(from), Instant.parse(to)).toNanos() * NANO;
  }

  /** Seconds of a duration such as {@code 1d2h3m4s} or {@code 1.5ms}; 0 for none. */
  static double seconds(String duration) {
    double seconds = 0;
    Matcher part = PART.matcher(duration);
    while (part.find()) {
      double unit =
          switch (part.group(2)) {
            case "y" -> 365 * 86_400;
            case "d" -> 86_400;
            case "h" -> 3_600;
            case "m" -> 60;
            case "ms" -> MILLI;
            case "µs", "us" -> MICRO;
            case "ns" -> NANO;
            default -> 1;
          };
      seconds += Double.parseDouble(part.group(1)) * unit;
    }
    return seconds;
  }
}
