/**
 * {@code natrium migrate}: copies the streams of a running system to Natrium, and then switches.
 * The design is in {@code internals/migration.md}.
 */
@NullMarked
package io.natrium.tools.migrate;

import org.jspecify.annotations.NullMarked;
