/**
 * Raft groups: their elections, their logs in the journal of a shard, their messages, and how a
 * member catches up. {@code distribution/docs/operations/replication.md} describes the whole.
 */
package io.natrium.shared.raft;
