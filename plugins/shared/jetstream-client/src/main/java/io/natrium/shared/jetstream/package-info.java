/**
 * The client's side of the JetStream API: its subjects, errors and acknowledgements. Each user
 * brings its own connection and threads.
 */
@NullMarked
package io.natrium.shared.jetstream;

import org.jspecify.annotations.NullMarked;
