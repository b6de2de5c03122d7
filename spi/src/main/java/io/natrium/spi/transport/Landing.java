package io.natrium.spi.transport;

import io.natrium.spi.Stable;

/**
 * Memory of a {@link StreamHandler} that the transport puts bytes of the peer into without a copy
 * in between. Called on the channel's loop; valid until the next call to the handler.
 *
 * @deprecated SPI 0.1; use {@link ReadTarget}.
 */
@Deprecated
@Stable
public interface Landing extends ReadTarget {

  /**
   * Says that bytes were put there; the handler goes on with them as in {@link
   * StreamHandler#onBytes}.
   *
   * @param count 1 to {@link #room}
   */
  void landed(int count);

  @Override
  default void filled(int count) {
    landed(count);
  }
}
