/** What the holders of counted memory have in common. */
@NullMarked
package io.natrium.kernel.memory;

import org.jspecify.annotations.NullMarked;
