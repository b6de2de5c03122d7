/** Gateways, and all kinds of links together. */
package io.natrium.gateway.server;
