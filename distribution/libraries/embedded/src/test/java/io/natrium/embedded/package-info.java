/** The server as applications get it: one jar with a Netty of its own. */
package io.natrium.embedded;
