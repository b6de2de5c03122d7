package io.natrium.kernel.plugin.context;

import java.time.Duration;
import java.util.Set;

/**
 * Told when a plugin goes that network peers reach the server through. Thread: the control thread
 * of the plugin, or that of the operation; must not block.
 */
@FunctionalInterface
public interface Departures {

  /** Nobody has to be told. */
  Departures NONE = (schemes, protocols, grace) -> () -> {};

  /**
   * Asks for the connections of these transports and protocols to be ended. Nothing new can come by
   * them any more.
   *
   * @param grace how long connections may stay; zero if they are cut off at once
   * @return to be run once the plugin and its threads have stopped: ends the connections that are
   *     left, and may block for a moment
   */
  Runnable leave(Set<String> schemes, Set<String> protocols, Duration grace);

  /**
   * Asks for the NATS clients of a transport that still accepts connections to be closed.
   *
   * @return the time until the last one is closed, within the grace
   */
  default Duration sendClientsAway(String scheme, Duration grace) {
    return Duration.ZERO;
  }
}
