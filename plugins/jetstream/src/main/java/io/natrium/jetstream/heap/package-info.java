/** JetStream's parts of the server's memory budget. */
@NullMarked
package io.natrium.jetstream.heap;

import org.jspecify.annotations.NullMarked;
