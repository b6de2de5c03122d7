package io.natrium.spi.session;

import io.natrium.spi.Stable;

/** What became of a published message. */
@Stable
public enum PublishResult {
  /** At least one subscriber took it. */
  DELIVERED,
  /** Nobody is interested in the subject. */
  NO_INTEREST,
  /** The publisher may not publish there, or an interceptor refused it. */
  DENIED,
  /** A limit forbids the message: size, subject, nesting. */
  OVER_LIMIT,
  /**
   * It waits for the limiter or for interceptors; {@link ClientSession#onJudged} tells what comes
   * of it.
   */
  HELD,
  /** An interceptor dropped it; the publisher must not learn that. */
  DROPPED,
  /**
   * The limiter refused it, or an overloaded stream of this server did not take it. The publisher
   * may try again later; in the second case subscribers then get it twice.
   */
  OVER_QUOTA,
  /** The {@link RoutingGate} of the session has taken it over. Since SPI 1.5. */
  DEFERRED
}
