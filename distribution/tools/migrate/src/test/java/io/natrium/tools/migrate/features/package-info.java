/** Crosses every feature of streams and consumers with every way of copying them. */
@NullMarked
package io.natrium.tools.migrate.features;

import org.jspecify.annotations.NullMarked;
