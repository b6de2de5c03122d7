package io.natrium.cluster.route;

import io.natrium.shared.link.config.LinkUrl;

/**
 * Where a connection that this server opens leads. Immutable.
 *
 * @param explicit whether the configuration names the server, and not another server
 * @param gossipMode what the server is told about passing on this one
 * @param account the account that the connection is for, empty for one of the pool
 */
public record RouteTarget(LinkUrl url, boolean explicit, int gossipMode, String account) {}
