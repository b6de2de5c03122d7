/**
 * The meta group: the consensus of all servers with JetStream on which streams there are, and which
 * servers have them.
 */
package io.natrium.jetstream.meta;
