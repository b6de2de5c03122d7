/**
 * What routes, gateways and leaf nodes have in common. {@link
 * io.natrium.shared.link.LinkConnection} is the place to begin.
 */
package io.natrium.shared.link;
