/** {@code natrium erase}, which removes the messages of some subjects and their bytes. */
@NullMarked
package io.natrium.tools.migrate.erase;

import org.jspecify.annotations.NullMarked;
