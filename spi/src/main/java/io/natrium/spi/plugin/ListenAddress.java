package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * Where the server listens for clients, as part of its {@link ServerProfile}. Since SPI 1.5.
 * Thread: any.
 */
@DoNotImplement
@Stable
public interface ListenAddress {

  /** The host on which it listens for clients. */
  String listenHost();

  /**
   * The port for clients as it is configured: -1 for a random one, and otherwise 0 if the server
   * has no listener.
   */
  int listenPort();
}
