/** Brings the intact messages of a quarantine back into the streams of a stopped store. */
@NullMarked
package io.natrium.jetstream.repair;

import org.jspecify.annotations.NullMarked;
