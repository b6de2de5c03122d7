package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/** Ways into the router. */
@Stable
@DoNotImplement
public interface Sessions {

  /**
   * Opens the session of a network peer for a protocol. Thread: the peer's loop, usually within
   * {@code onOpen}.
   */
  ClientSession open(SessionSpec spec);

  /**
   * Opens a client that lives inside the server. Thread: any.
   *
   * @param account account whose subjects it sees
   * @param name shown in monitoring
   * @throws IllegalArgumentException if there is no such account
   */
  InternalClient internal(String account, String name);

  /**
   * Opens a client like {@link #internal} for messages whose subjects users choose, such as
   * replies. They are dropped where they would be an acknowledgement or a request to the JetStream
   * or system API, also behind mappings and imports. Only the requests of mirrors and sources pass:
   * those with a reply subject that create, reset or delete a consumer. Thread: any.
   *
   * @throws IllegalArgumentException if there is no such account
   */
  default InternalClient onBehalf(String account, String name) {
    throw new UnsupportedOperationException("only the server's sessions act for users");
  }

  /**
   * The same ways, but the subject mappings of an account do not apply to what their internal
   * clients publish. Use them to pass on a message that has been mapped on its way in, and for
   * answers. Imports and exports apply as usual. Thread: any.
   *
   * @since 1.4
   */
  default Sessions withoutMappings() {
    return this;
  }

  /**
   * Opens a way for inline sinks to make publishers wait. Thread: any.
   *
   * @since 1.4
   */
  default Backpressure backpressure() {
    return Backpressure.NONE;
  }

  /** The pause of the calling plugin. Thread: any. */
  default Pause pause() {
    throw new UnsupportedOperationException("only the sessions of a plugin can pause");
  }

  /**
   * Whether a large message should be sent now. All connections share the memory for their pending
   * bytes, and beyond it the server closes slow consumers. A sender that can wait therefore asks
   * again after a few milliseconds. While the memory stays short, one caller gets true every second
   * or two, so that stalled peers stop nobody for good. Thread: any.
   *
   * @since 1.5
   */
  default boolean hasRoomToSend(long bytes) {
    return true;
  }
}
