/** The only code that reads a clock: the monotonic one for durations, the wall clock for dates. */
@NullMarked
package io.natrium.jetstream.time;

import org.jspecify.annotations.NullMarked;
