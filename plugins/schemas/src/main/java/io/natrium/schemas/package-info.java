/** The plugin schemas. */
@NullMarked
package io.natrium.schemas;

import org.jspecify.annotations.NullMarked;
