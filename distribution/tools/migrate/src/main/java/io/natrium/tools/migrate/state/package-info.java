/** How far the migration of each stream is, as stored at the target. */
@NullMarked
package io.natrium.tools.migrate.state;

import org.jspecify.annotations.NullMarked;
