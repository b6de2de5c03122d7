/**
 * The publish path: checks, batches, counters, resource limits and PubAcks.
 *
 * <p>A PubAck waits in {@code Answers} until {@code StreamTable} has applied its message. The
 * shard's {@code RecordLog} applies a record after the fsync, and a {@code ReplicatedLog} once a
 * quorum has stored it.
 */
package io.natrium.jetstream.ingest;
