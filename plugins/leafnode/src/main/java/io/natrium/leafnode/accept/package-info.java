/** The side that listens: the port, its users, and its half of the handshake. */
package io.natrium.leafnode.accept;
