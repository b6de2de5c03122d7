/** Streams as state machines of Raft groups, and their snapshots. */
package io.natrium.jetstream.replica;
