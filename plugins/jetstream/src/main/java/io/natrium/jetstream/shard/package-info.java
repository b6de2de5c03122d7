/** The thread that owns a log and its streams, and the queues that feed it. */
package io.natrium.jetstream.shard;
