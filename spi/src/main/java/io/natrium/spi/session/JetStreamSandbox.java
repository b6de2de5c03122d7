package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * Lets a plugin run its use of JetStream once before its first client does, who would wait for the
 * JVM to load that code. The plugin {@code jetstream} offers it as a service. Thread: any that may
 * block. Since SPI 1.3.
 */
@Stable
@DoNotImplement
public interface JetStreamSandbox {

  /**
   * Opens the only client of an empty JetStream, which has the default options, 16 MiB of heap and
   * a temporary directory. Where it gets no directory, its file streams are in memory. No account,
   * event or counter of the server shows it. Close the client to discard it, at the latest when the
   * service goes or your plugin stops.
   *
   * @throws IllegalStateException if the service has gone
   */
  InternalClient open();
}
