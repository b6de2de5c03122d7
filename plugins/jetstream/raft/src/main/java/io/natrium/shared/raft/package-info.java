/**
 * Raft groups: their elections, their logs in the journal of a shard, their messages, and how a
 * member catches up. {@code distribution/docs/operations/replication.md} describes the whole.
 *
 * <p>Start with {@code Group}, which is one member, and its states in {@code MemberState}. The
 * leader's role is {@code Leadership}, and the follower's {@code Following}.
 */
package io.natrium.shared.raft;
