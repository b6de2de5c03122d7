/** Copies live messages into new chunk files, and scrubs files for damage. */
package io.natrium.shared.log.seal;
