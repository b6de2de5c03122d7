/** The subjects of plugins that the kernel has to recognize, and which messages reach them. */
@NullMarked
package io.natrium.kernel.subject;

import org.jspecify.annotations.NullMarked;
