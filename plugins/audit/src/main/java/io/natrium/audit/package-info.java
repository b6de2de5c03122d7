/** The plugin audit. */
@NullMarked
package io.natrium.audit;

import org.jspecify.annotations.NullMarked;
