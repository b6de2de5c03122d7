package io.natrium.kernel.session;

import java.time.Duration;
import java.util.Optional;

/**
 * The limits of one connection. Immutable; a reload makes others.
 *
 * @param maxControlLineSet whether it is configured
 * @param maxConnectLine 0 if it is not configured
 * @param maxConnections negative refuses all
 * @param maxSubscriptions 0 for no limit
 * @param maxSubscriptionTokens 0 for no limit
 * @param closesOnWriteTimeout whether a peer that took only a part within the write deadline is
 *     closed; empty for the default
 * @param dropsWhenStalled true to drop messages to a slow receiver in place of pausing the
 *     publisher
 * @param mostTraced bytes of a message that the log shows, 0 for all
 */
public record SessionLimits(
    int maxControlLine,
    boolean maxControlLineSet,
    int maxConnectLine,
    int maxPayload,
    long maxPending,
    int maxConnections,
    int maxSubscriptions,
    int maxSubscriptionTokens,
    Duration pingInterval,
    int pingMax,
    Duration writeDeadline,
    Optional<Boolean> closesOnWriteTimeout,
    Duration authTimeout,
    boolean headers,
    boolean dropsWhenStalled,
    int mostTraced,
    boolean tracesHeaders) {

  private static final int DEFAULT_CONTROL_LINE = 4096;
  private static final int JWT_CONNECT_LINE = 64 << 10;

  /** The longest CONNECT of a client, given what the authenticators ask for. */
  public int connectLimit(int wanted) {
    if (maxConnectLine > 0) {
      return maxConnectLine;
    }
    // As in nats-server, only a lowered max_control_line holds for operator mode and callouts.
    boolean isRaised =
        wanted >= JWT_CONNECT_LINE ? maxControlLine >= DEFAULT_CONTROL_LINE : !maxControlLineSet;
    return isRaised ? Math.max(maxControlLine, Math.min(wanted, JWT_CONNECT_LINE)) : maxControlLine;
  }
}
