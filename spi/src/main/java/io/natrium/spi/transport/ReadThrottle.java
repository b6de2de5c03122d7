package io.natrium.spi.transport;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * Shrinks the reads of a channel while the server has no room for what they may bring. Thread: the
 * channel's loop.
 *
 * @since 1.4
 */
@Stable
@DoNotImplement
public interface ReadThrottle {

  /** The most bytes of the next read from the socket. Ask once for each read. */
  int limit();

  /** Says that a read has brought as many bytes as {@link #limit} allowed. Reads may then pause. */
  void reached();
}
