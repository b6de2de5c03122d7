package io.natrium.spi.session;

import io.natrium.spi.Stable;
import io.natrium.spi.transport.StreamChannel;
import java.util.Objects;

/**
 * What a protocol says of a peer's session.
 *
 * @param protocol name of the protocol, part of the connection type
 * @param channel channel of the peer. A protocol whose logins are not tied to connections gives one
 *     of its own
 * @param byCertificate whether the channel's client certificate names the user, as {@code
 *     verify_and_map} says. The listener's {@code tls} block must be in a top-level block or in
 *     {@code plugins.<id>}: the server then refuses such users elsewhere without their certificate.
 *     Since SPI 1.2
 * @param listener since SPI 1.2
 */
@Stable
public record SessionSpec(
    String protocol, StreamChannel channel, boolean byCertificate, SessionListener listener) {

  public SessionSpec {
    Objects.requireNonNull(protocol, "protocol");
    Objects.requireNonNull(channel, "channel");
    Objects.requireNonNull(listener, "listener");
  }

  /** A session whose credentials name the user. */
  public SessionSpec(String protocol, StreamChannel channel) {
    this(protocol, channel, false, SessionListener.NONE);
  }
}
