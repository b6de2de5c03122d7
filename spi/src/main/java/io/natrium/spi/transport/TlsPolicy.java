package io.natrium.spi.transport;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Preview;

/**
 * What the server demands of clients on listeners with TLS. A service of the kernel. Thread: any.
 */
@Preview
@DoNotImplement
public interface TlsPolicy {
  /** {@code allow_non_tls}: whether a client may do without TLS. A reload cannot change it. */
  boolean allowsNonTls();
}
