/** Streams, keys and objects through the JetStream API, as a client library uses it. */
@NullMarked
package io.natrium.http.jetstream;

import org.jspecify.annotations.NullMarked;
