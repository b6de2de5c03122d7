package io.natrium.kernel.session;

import io.natrium.spi.session.ClientSession;
import io.natrium.spi.transport.CloseCause;
import java.util.concurrent.CompletionStage;

/** What the plugin host may do with the session of a protocol. Thread: the peer's loop. */
public interface PluginSession extends ClientSession {

  /**
   * Restarts the time for a login after a TLS handshake, which has its own timeout.
   *
   * @return the handshake, once the clock runs again
   */
  <T> CompletionStage<T> shakesHands(CompletionStage<T> handshake);

  /** Sets what warns the peer, in lame duck mode and before its protocol or transport goes. */
  void onLeaving(Runnable warning);

  /**
   * Closes the connection, and has monitoring name the plugin. Thread: any.
   *
   * @return false if it was closing already
   */
  boolean closeForFailureOf(String plugin);

  /** Does what {@link #ended} does, unless the protocol has called that. */
  void endIfForgotten(CloseCause cause);
}
