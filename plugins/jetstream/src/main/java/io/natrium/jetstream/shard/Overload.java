package io.natrium.jetstream.shard;

import io.natrium.spi.session.Backpressure;
import org.jspecify.annotations.NullMarked;

/**
 * What the shards of a server do when a stream is behind.
 *
 * @param backpressure makes publishers wait
 * @param drops counts the messages of those that cannot
 */
@NullMarked
public record Overload(Backpressure backpressure, StreamDrops drops) {}
