package io.natrium.spi.session;

import io.natrium.spi.Registration;
import io.natrium.spi.Stable;

/**
 * Lets a full inline sink take a message all the same, and make its publisher wait. The bytes that
 * were read from a socket cannot be put back, so the kernel lends the memory for them.
 *
 * <p>Clients of any protocol can wait, and so can a leaf node that has connected to this server.
 * Other links and clients inside the server cannot. Closing repays all overdrafts. Thread: any.
 *
 * @since 1.4
 */
@Stable
public interface Backpressure extends Registration {

  /** For a server in which nobody can wait. */
  Backpressure NONE = account -> Overdraft.NONE;

  /** Opens an overdraft for messages of an account. It costs nothing while it is empty. */
  Overdraft overdraft(String account);

  /**
   * Says that the sink has not taken the message that it is being given on this thread. A protocol
   * that acknowledges publishes then gets {@link PublishResult#OVER_QUOTA}.
   *
   * @param reason one short line of printable text for the publisher
   */
  default void dropped(String reason) {}

  @Override
  default void close() {}
}
