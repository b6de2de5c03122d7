/** Measures how far a consumer is behind, and judges why. */
@NullMarked
package io.natrium.jetstream.consumer.delay;

import org.jspecify.annotations.NullMarked;
