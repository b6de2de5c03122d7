/** The plugin that serves the system account. Every server has it. */
@NullMarked
package io.natrium.system;

import org.jspecify.annotations.NullMarked;
