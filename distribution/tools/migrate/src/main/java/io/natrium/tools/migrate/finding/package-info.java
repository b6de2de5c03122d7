/** What a switch would repeat, miss or refuse. */
@NullMarked
package io.natrium.tools.migrate.finding;

import org.jspecify.annotations.NullMarked;
