package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which publishes of a peer its protocol routes later, with {@link PeerInput#route}.
 * Thread: the peer's loop. Since SPI 1.5.
 */
@Stable
@NullMarked
@FunctionalInterface
public interface RoutingGate {

  /** Who would get a message. Only the streams that send PubAcks count, on any server. */
  @Stable
  @DoNotImplement
  interface Receivers {

    /** Whether such a stream listens on its subject, in the peer's account. */
    boolean hasStream();

    /** Whether a service import leads it to such a stream. */
    boolean hasImportedStream();
  }

  /**
   * Whether the protocol takes a message over, whose result is then {@link PublishResult#DEFERRED}.
   * Both arguments are borrowed for the call.
   *
   * @param message as mappings and interceptors have left it
   */
  boolean defers(Message message, Receivers receivers);
}
