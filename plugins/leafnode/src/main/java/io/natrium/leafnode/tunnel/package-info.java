/**
 * Ways to a hub that begin with an HTTP request: proxies and WebSocket. They use the JDK alone,
 * because the edge build has no HTTP library.
 */
package io.natrium.leafnode.tunnel;
