/**
 * NATS over HTTP: the listener, its options and its lifecycle. The plugin uses only the stable SPI
 * and the API of tcp.
 */
@NullMarked
package io.natrium.http;

import org.jspecify.annotations.NullMarked;
