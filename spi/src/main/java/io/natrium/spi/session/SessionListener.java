package io.natrium.spi.session;

import io.natrium.spi.Stable;
import io.natrium.spi.auth.Grant;

/**
 * Tells a protocol what the server decides about one session, so that it can answer in its own
 * words. Thread: the peer's loop; must not block. Since SPI 1.2.
 */
@Stable
public interface SessionListener {

  /** Ignores everything. */
  SessionListener NONE = new SessionListener() {};

  /**
   * The peer is admitted, or was checked again and stays, as after a reload. Subscriptions that the
   * grant no longer allows have ended by now.
   */
  default void onGranted(Grant grant) {}

  /**
   * A publish is refused. Called before its {@link PublishResult} is given, with the error that a
   * NATS client would get.
   */
  default void onDenied(String error) {}

  /** The session is over. Called within {@link ClientSession#ended}. */
  default void onEnded(CloseReason reason) {}
}
