/**
 * Where a consumer starts, what it has delivered and settled, and how records and backups hold
 * that.
 */
@NullMarked
package io.natrium.jetstream.consumer.state;

import org.jspecify.annotations.NullMarked;
