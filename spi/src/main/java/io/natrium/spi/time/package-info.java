/**
 * Delays between retries, and limits of rates. The caller passes the time, in nanoseconds of a
 * monotonic clock such as {@link System#nanoTime}, and does the waiting.
 *
 * @since 1.5
 */
@NullMarked
package io.natrium.spi.time;

import org.jspecify.annotations.NullMarked;
