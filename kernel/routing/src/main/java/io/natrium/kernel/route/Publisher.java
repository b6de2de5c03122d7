package io.natrium.kernel.route;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.audit.Actor;

/** The source of a message, as far as its delivery depends on it; by default the server itself. */
public interface Publisher {

  Publisher SERVER = new Publisher() {};

  /** A client in another cluster whose reply has come back by its gateway prefix. */
  Publisher RETURNED = new Publisher() {};

  /** The buffer of the publishing connection, null for clients inside the server. */
  default OutboundBuffer outbound() {
    return null;
  }

  /** The link that brought the message, null for a client of this server. */
  default LinkReceiver link() {
    return null;
  }

  default boolean echo() {
    return true;
  }

  /** True if messages to a slow receiver are dropped, false if the publisher is paused. */
  default boolean dropsWhenStalled() {
    return false;
  }

  /** What makes it wait for a stream; null if it must never wait. */
  default Pausable pausable() {
    return null;
  }

  /** Describes the publisher as JSON for services in other accounts; null for the server itself. */
  default String requestInfo(boolean detailed, boolean server) {
    return null;
  }

  /** The client or leaf node for audit observers; null for a server. */
  default Actor actor() {
    return null;
  }

  /**
   * The result of {@code IntroducedSink.headers} for a request without headers, or null if none is
   * kept.
   */
  default byte[] introduction() {
    return null;
  }

  /** Nanoseconds of a round trip to the client, 0 while unknown. */
  default long roundTrip() {
    return 0;
  }

  /** The stored subjects that the publisher may read in an account, null for all. */
  default ReadLimit readLimitIn(Account account) {
    return null;
  }
}
