package io.natrium.spi.link;

import io.natrium.spi.Stable;

/**
 * What the server at the other end of a link is to this one, which decides who gets what from it.
 */
@Stable
public enum LinkRole {
  /** A server of the same cluster. */
  ROUTE,
  /** A server of another cluster. */
  GATEWAY,
  /** A leaf node of this server. */
  LEAF,
  /** The server that this one is a leaf node of. */
  HUB
}
