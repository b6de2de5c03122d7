/**
 * The bridge for plugins and embedding programs that were compiled against SPI 0.1. The deprecated
 * members of the other packages delegate to it. It is not for use by plugins.
 */
@NullMarked
package io.natrium.spi.compat;

import org.jspecify.annotations.NullMarked;
