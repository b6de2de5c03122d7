/** How the parts of a server share the heap. */
@NullMarked
package io.natrium.spi.memory;

import org.jspecify.annotations.NullMarked;
