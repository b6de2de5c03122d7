package io.natrium.kernel.options;

import java.time.Duration;
import java.util.Objects;

/**
 * Intervals and deadlines. Immutable.
 *
 * @param pingInterval how often an idle connection is pinged
 * @param pingMax how many pings may be unanswered
 * @param writeDeadline how long a write may take
 * @param writeTimeout what happens after that
 * @param lameDuckDuration the time over which lame duck mode closes clients, at least 30 seconds
 * @param lameDuckGracePeriod the wait before it closes the first
 * @param connectErrorReports which failed attempt of a first connection to a peer is reported again
 * @param reconnectErrorReports the same for a lost connection
 */
public record TimingOptions(
    Duration pingInterval,
    int pingMax,
    Duration writeDeadline,
    WriteTimeout writeTimeout,
    Duration lameDuckDuration,
    Duration lameDuckGracePeriod,
    int connectErrorReports,
    int reconnectErrorReports) {

  public TimingOptions {
    Objects.requireNonNull(pingInterval, "pingInterval");
    Objects.requireNonNull(writeDeadline, "writeDeadline");
    Objects.requireNonNull(writeTimeout, "writeTimeout");
    Objects.requireNonNull(lameDuckDuration, "lameDuckDuration");
    Objects.requireNonNull(lameDuckGracePeriod, "lameDuckGracePeriod");
  }

  /** What a server without configuration uses. */
  public static TimingOptions defaults() {
    return new TimingOptions(
        Duration.ofMinutes(2),
        2,
        Duration.ofSeconds(10),
        WriteTimeout.DEFAULT,
        Duration.ofMinutes(2),
        Duration.ofSeconds(10),
        3600,
        1);
  }

  /**
   * Changes how lame duck mode ends clients, also to times that the configuration does not allow.
   *
   * @param duration the time over which it closes them
   * @param gracePeriod the wait before it closes the first
   */
  public TimingOptions withLameDuck(Duration duration, Duration gracePeriod) {
    return new TimingOptions(
        pingInterval,
        pingMax,
        writeDeadline,
        writeTimeout,
        duration,
        gracePeriod,
        connectErrorReports,
        reconnectErrorReports);
  }
}
