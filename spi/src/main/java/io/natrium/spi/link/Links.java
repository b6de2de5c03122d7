package io.natrium.spi.link;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import io.natrium.spi.transport.StreamChannel;
import java.util.function.Predicate;

/**
 * The router as plugins use it that connect servers. When a plugin stops, the server closes its
 * links.
 */
@Stable
@DoNotImplement
public interface Links {

  /**
   * Opens a link for a connection to another server. Thread: the channel's loop, within {@code
   * onOpen}.
   */
  LinkPort open(LinkSpec spec, StreamChannel channel);

  /** Opens a leaf node connection, on either side. Thread: as for {@link #open}. */
  LeafPort openLeaf(LinkSpec spec, StreamChannel channel);

  /**
   * Follows the interest that a route or a gateway has to know. The listener has learnt all there
   * is when the call returns, and learns each change from then on. A route learns the interest of
   * clients and leaf nodes. A gateway learns that of routes too. Thread: any.
   *
   * @param to {@link LinkRole#ROUTE} or {@link LinkRole#GATEWAY}
   * @param accounts the accounts that are followed; called often, from any thread
   */
  Registration observe(LinkRole to, Predicate<String> accounts, InterestListener listener);

  /**
   * Adds to what the server says of its place among others. Clients that are connected are told the
   * change. To say something else, add that first and then close the former registration.
   */
  Registration advertise(Advertisement content);

  /** What all plugins together say of the server. Thread: any. */
  Advertisement advertised();
}
