/** Chooses the servers of a stream. The choice reads no clock and does no I/O. */
package io.natrium.jetstream.placement;
