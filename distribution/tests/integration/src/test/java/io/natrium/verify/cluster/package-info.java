/** Servers that routes connect, and what a server says of its cluster. */
package io.natrium.verify.cluster;
