package io.natrium.spi.session;

import io.natrium.spi.Stable;

/**
 * The memory that a sink owes for some messages, and the publishers that wait for it. Thread: any.
 *
 * @since 1.4
 */
@Stable
public interface Overdraft {

  /** One that lends nothing. */
  Overdraft NONE = (bytes, awaitsAnswer) -> false;

  /**
   * Borrows memory for the message that the sink is being given on this thread. Its publisher is
   * not read until {@link #release} or {@link #repay}, or for two seconds.
   *
   * @param awaitsAnswer true if the sink knows that the publisher limits what it has in flight; the
   *     memory is then also lent for one that the kernel cannot pause
   * @return false if the publisher cannot wait, or there is no memory
   */
  boolean borrow(int bytes, boolean awaitsAnswer);

  /** Lets the publishers go on because the sink is stalled. The memory stays counted. */
  default void release() {}

  /** Returns all memory, and lets the publishers go on. */
  default void repay() {}
}
