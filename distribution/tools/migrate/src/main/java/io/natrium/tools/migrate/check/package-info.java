/** Predicts a switch. It asks both sides, and changes nothing. */
@NullMarked
package io.natrium.tools.migrate.check;

import org.jspecify.annotations.NullMarked;
