package io.natrium.jetstream.consumer.info;

import java.time.Instant;
import java.util.Optional;

/** Learns of what is worth telling about a consumer. Called on the stream's thread. */
public interface ConsumerEvents {

  /** A message was delivered as often as allowed. */
  default void givenUp(String consumer, long sequence, int deliveries) {}

  /** A client took a message and will not deal with it now. */
  default void refused(String consumer, long sequence, long number, int deliveries) {}

  /**
   * A message is not to be delivered any more.
   *
   * @param reason what the client gave as the reason, empty for nothing
   */
  default void terminated(
      String consumer, long sequence, long number, int deliveries, String reason) {}

  /**
   * A message was acknowledged.
   *
   * @param delay ns since its delivery
   */
  default void acknowledged(
      String consumer, long sequence, long number, int deliveries, long delay) {}

  /**
   * Messages that were given up wait for the stream of dead letters, or do not any more.
   *
   * @param problem why it does not take them, empty if it does
   */
  default void deadLettersHeld(String consumer, String problem) {}

  /** The limits of the stream remove undelivered messages, or are about to. */
  default void nearLimits(String consumer, Delay delay) {}

  /** A client was pinned. */
  default void pinned(String consumer, String group, String id) {}

  /** A client is not pinned any more. */
  default void unpinned(String consumer, String group, String reason) {}

  /** The consumer was paused, or goes on. */
  default void paused(String consumer, Optional<Instant> until, boolean paused) {}

  /** The consumer was deleted because nobody used it, or with its stream. */
  default void abandoned(String consumer) {}
}
