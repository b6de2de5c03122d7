package io.natrium.kernel.session;

import io.natrium.kernel.options.WriteTimeout;
import java.time.Duration;

/**
 * The limits of one connection. Immutable; a reload makes others.
 *
 * @param maxControlLineSet false if authenticators may raise it for CONNECT
 * @param maxConnections negative refuses all
 * @param maxSubscriptions 0 for no limit
 * @param maxSubscriptionTokens 0 for no limit
 * @param writeTimeout whether a peer that took a part within the write deadline may stay
 * @param dropsWhenStalled true to drop messages to a slow receiver in place of pausing the
 *     publisher
 * @param mostTraced bytes of a message that the log shows, 0 for all
 */
public record SessionLimits(
    int maxControlLine,
    boolean maxControlLineSet,
    int maxPayload,
    long maxPending,
    int maxConnections,
    int maxSubscriptions,
    int maxSubscriptionTokens,
    Duration pingInterval,
    int pingMax,
    Duration writeDeadline,
    WriteTimeout writeTimeout,
    Duration authTimeout,
    boolean headers,
    boolean dropsWhenStalled,
    int mostTraced,
    boolean tracesHeaders) {}
