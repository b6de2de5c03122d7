package io.natrium.spi.link;

import io.natrium.spi.Stable;

/**
 * What has passed over a link so far, seen from this server.
 *
 * @param pending bytes that the other server has not taken yet
 * @param subscriptions subjects and queue groups that the other server is interested in
 */
@Stable
public record LinkTraffic(
    long messagesIn,
    long bytesIn,
    long messagesOut,
    long bytesOut,
    long pending,
    int subscriptions) {}
