package io.natrium.spi.transport;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * What the server demands of clients on listeners with TLS. A service of the kernel. Thread: any.
 *
 * <p>It only reports the configuration; the owner of a listener applies it. Stable since SPI 1.3.
 */
@Stable
@DoNotImplement
public interface TlsPolicy {
  /** {@code allow_non_tls}: whether a client may do without TLS. A reload cannot change it. */
  boolean allowsNonTls();
}
