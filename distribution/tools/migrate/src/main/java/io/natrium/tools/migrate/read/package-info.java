/**
 * Reads the messages of an origin without consuming them: through a consumer, direct gets or gets.
 */
@NullMarked
package io.natrium.tools.migrate.read;

import org.jspecify.annotations.NullMarked;
