package io.natrium.jetstream.consumer.delivery;

/** What became of the message whose turn it was. */
enum DeliveryResult {
  SENT,
  /** It waits for its key, and the next one has its turn. */
  PASSED,
  /** It is gone or given up. */
  SKIPPED,
  NO_MESSAGE,
  /** A lookup is pending, and the read queue wakes the consumer. */
  PENDING,
  FULL,
  /** It waits for a receiver, the rate limit, heap, a repair or the retry of a read. */
  HELD
}
