/** Starts an embedded server with JetStream. */
@NullMarked
package io.natrium.embedded.jetstream;

import org.jspecify.annotations.NullMarked;
