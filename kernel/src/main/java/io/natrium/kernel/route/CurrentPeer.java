package io.natrium.kernel.route;

/**
 * The peer whose message a sink is being given. What the sink publishes in turn counts for the same
 * peer. Owner: one thread.
 */
public final class CurrentPeer {

  private static final ThreadLocal<CurrentPeer> OF_THREAD =
      ThreadLocal.withInitial(CurrentPeer::new);

  private Pausable peer;

  private CurrentPeer() {}

  /** The peer on the calling thread; null outside a sink, or if the publisher cannot wait. */
  public static Pausable get() {
    return OF_THREAD.get().peer;
  }

  /** Sets the peer on the calling thread, and gives the former one. */
  static Pausable swap(Pausable next) {
    CurrentPeer current = OF_THREAD.get();
    Pausable former = current.peer;
    current.peer = next;
    return former;
  }
}
