package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.util.function.Consumer;

/**
 * What a peer that was let in may do, for protocols that deliver messages to it by other ways than
 * its own subscriptions. Follows changes of the user's permissions. Thread: any.
 */
@Stable
@DoNotImplement
public interface PeerRights {

  /** The account whose subjects the peer sees; empty until it is let in. */
  String account();

  /** The name of the user for monitoring and logs, empty if it has none. */
  String user();

  /** Whether authentication has named a user; {@link #user} may otherwise be the peer's claim. */
  default boolean hasUser() {
    return !user().isEmpty();
  }

  /** The name in the JWT by which the peer was let in, empty if there is none. */
  default String tokenName() {
    return "";
  }

  /** The key that has signed that JWT, empty if there is none. */
  default String tokenIssuer() {
    return "";
  }

  /** The number by which monitoring and the log know the connection. */
  default long connectionId() {
    return 0;
  }

  /**
   * A message with the {@link SenderHeaders} that it would have if the peer published it now, for a
   * protocol that keeps it for later. It is the message itself without {@code verified_sender}.
   * Thread: the peer's loop. Since SPI 1.3.
   */
  default Message verified(Message message) {
    return message;
  }

  /** Bytes of headers and payload that one message of the peer may have. */
  int maxPayload();

  /**
   * Whether the peer may publish to a subject without wildcards, other than as an answer. Thread:
   * its loop.
   */
  boolean mayPublish(byte[] bytes, int offset, int length);

  /** Whether the peer may be given messages of a subject without wildcards. */
  boolean mayReceive(byte[] bytes, int offset, int length);

  /** The subject to which the mappings of the peer's account send a publish. Allocates. */
  String mapped(String subject);

  /**
   * Sets the callback for when the kernel is about to close the peer because its login has expired
   * or no longer holds. What the callback writes to the wire is still sent. Thread: its loop.
   */
  default void onLoginEnded(Consumer<CloseReason> listener) {}
}
