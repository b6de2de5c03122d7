/** {@code natrium accept-loss}, which lets a cluster go on without lost stores. */
@NullMarked
package io.natrium.tools.migrate.loss;

import org.jspecify.annotations.NullMarked;
