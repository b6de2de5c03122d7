/** The subjects of plugins that the kernel has to recognize. */
@NullMarked
package io.natrium.kernel.subject;

import org.jspecify.annotations.NullMarked;
