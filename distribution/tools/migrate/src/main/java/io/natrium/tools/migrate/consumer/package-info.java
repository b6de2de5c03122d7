/** Finds out what the consumers of the origin have done, and what a switch would repeat. */
@NullMarked
package io.natrium.tools.migrate.consumer;

import org.jspecify.annotations.NullMarked;
