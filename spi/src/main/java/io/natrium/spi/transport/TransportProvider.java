package io.natrium.spi.transport;

import io.natrium.spi.Stable;
import io.natrium.spi.config.TlsOptions;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Carries bytes between peers and stream handlers. Implemented by plugins.
 *
 * <p>A transport owns its loops. A channel stays on one loop for life, and every callback of its
 * handler runs there. A transport knows nothing of what the bytes mean.
 */
@Stable
public interface TransportProvider {

  /** Name under which configurations and URLs find it: {@code tcp}, {@code ws}, {@code inproc}. */
  String scheme();

  /**
   * Opens a listener. When the call returns, connections are accepted.
   *
   * <p>Thread: control thread of the kernel; may block for the time a bind takes.
   *
   * @param accept asked on the loop for each new peer; null refuses the peer, whose socket is
   *     closed
   * @throws IOException if the address cannot be bound or the TLS material cannot be read
   */
  Listener listen(ListenSpec spec, Function<PeerInfo, StreamHandler> accept) throws IOException;

  /**
   * Connects to a peer. Thread: any, never blocks.
   *
   * @return completes on the loop after {@link StreamHandler#onOpen}, or fails with an IOException
   */
  CompletionStage<StreamChannel> dial(DialSpec spec, StreamHandler handler);

  /**
   * Where its open listeners are bound, whoever has opened them, so that the server can tell its
   * operator who reaches them. Thread: any. Since SPI 1.5.
   */
  default List<SocketAddress> boundAddresses() {
    return List.of();
  }

  /**
   * When the certificate expires that the server presents with these options. Thread: any but a
   * loop; may read files.
   *
   * @return empty if the transport has no TLS, or cannot read the certificate
   */
  default Optional<Instant> certificateExpiry(TlsOptions tls) {
    return Optional.empty();
  }
}
