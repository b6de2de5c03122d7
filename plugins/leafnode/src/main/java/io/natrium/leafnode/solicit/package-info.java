/** The side that connects: remotes, their credentials, and its half of the handshake. */
package io.natrium.leafnode.solicit;
