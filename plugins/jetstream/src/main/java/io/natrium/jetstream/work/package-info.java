/** Measures the work that clients cause, and shares it equally among their accounts. */
@NullMarked
package io.natrium.jetstream.work;

import org.jspecify.annotations.NullMarked;
