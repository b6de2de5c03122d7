package io.natrium.kernel.route;

/** A network peer that can wait for a stream. Thread: its loop. */
public interface Pausable {

  /** The name of its account. */
  String account();

  /**
   * Stops reading it for a cause. Gives what ends that pause and may run on any thread, or null if
   * it waits for this cause already.
   */
  Runnable pauseFor(Object cause);

  /**
   * Makes a peer, or null, the one whose message the sinks on this thread are being given, and
   * returns the former one. What a sink publishes in turn counts for the same peer.
   */
  Pausable swapCurrent(Pausable next);

  /** A sink has not taken its message. */
  void dropped(String reason);
}
