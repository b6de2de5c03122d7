package io.natrium.jetstream.consumer.delivery;

/** How a consumer's turn has ended. */
public enum TurnResult {
  /** There is more to deliver at once. */
  MORE,
  /** The next message that is stored can be delivered. */
  HUNGRY,
  /** Some messages have to be settled first. */
  FULL,
  /** A client, or time, has to do something first. */
  BLOCKED
}
