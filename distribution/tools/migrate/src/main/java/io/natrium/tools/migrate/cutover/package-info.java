/** The switch: fences the origin, waits until it is still, and opens the copies. */
@NullMarked
package io.natrium.tools.migrate.cutover;

import org.jspecify.annotations.NullMarked;
