/**
 * JetStream on several servers. The meta leader plans the assignments, each server brings its
 * replicas into line with them, and any server finds the leader of a stream. {@code
 * distribution/docs/operations/replication.md} describes the whole.
 */
package io.natrium.jetstream.cluster;
