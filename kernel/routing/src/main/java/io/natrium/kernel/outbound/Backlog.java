package io.natrium.kernel.outbound;

/** A receiver that is behind, as the publishers that wait for it see it. Thread: any. */
public interface Backlog {

  /**
   * Waits for the receiver; false if it has caught up already. Otherwise {@code resume} is called
   * once, on any thread.
   */
  boolean await(Runnable resume);

  /** Cancels {@link #await}, since a receiver may stay behind. */
  void forget(Runnable resume);

  boolean stalled();
}
