package io.natrium.spi.link;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.time.Duration;

/**
 * What comes from the other server of a link. The kernel pauses or closes only a leaf node that has
 * connected to this server. Thread: the loop of the link's channel.
 *
 * @since 1.4
 */
@Stable
@DoNotImplement
public interface LinkInput {

  /**
   * Says what the protocol keeps of a frame whose end has not come, as {@link
   * io.natrium.spi.session.PeerInput#hold} does for a client.
   */
  void hold(int held, int whole);

  /** See {@link io.natrium.spi.session.PeerInput#sincePause}. */
  Duration sincePause();
}
