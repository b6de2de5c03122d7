package io.natrium.spi.audit;

import io.natrium.spi.Stable;
import io.natrium.spi.session.Message;

/**
 * Gets the actions of all accounts at this server. In a cluster, the server of the client reports
 * an action.
 *
 * <p>Thread: those of clients and plugins, several at a time; must not block.
 *
 * @see io.natrium.spi.intercept.Interceptors#audit
 * @since 1.5
 */
@Stable
public interface AuditObserver {

  /** An action has ended. */
  void onEvent(AuditEvent event);

  /**
   * A client or a leaf node has sent a permitted message to {@code $JS.>} or {@code $SYS.REQ.>},
   * such as a pull, a direct get or an acknowledgement. This is the message path, so avoid
   * allocating. It is called again for each account into which a service import takes the message.
   *
   * @param account the account in which the message has this subject
   * @param request valid until the call returns. If it was held for the observer's return, it has
   *     no headers, and a payload of at most 256 bytes
   */
  default void onRequest(Actor actor, String account, Message request) {}

  /** So many events and requests could not be held while the observer's plugin was away. */
  default void onMissed(long count) {}
}
