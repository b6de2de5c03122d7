/** How messages flow between the streams of a switch, and so in which order they close and open. */
@NullMarked
package io.natrium.tools.migrate.flow;

import org.jspecify.annotations.NullMarked;
