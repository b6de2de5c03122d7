/**
 * The consumers of a stream on its shard: their turns, their records and the stream's retention.
 */
@NullMarked
package io.natrium.jetstream.consumer.running;

import org.jspecify.annotations.NullMarked;
