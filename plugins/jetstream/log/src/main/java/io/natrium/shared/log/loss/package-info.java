/**
 * What damage has taken from a log: what a recovery finds, and the report that lasts until an
 * operator accepts it.
 */
@NullMarked
package io.natrium.shared.log.loss;

import org.jspecify.annotations.NullMarked;
