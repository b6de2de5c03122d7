/**
 * Keeps the copy of a stream up to date. Up to its last sequence, a copy has every message that its
 * origin has, and may have more until it is pruned. Equal counts therefore prove equal messages.
 */
@NullMarked
package io.natrium.tools.migrate.copy;

import org.jspecify.annotations.NullMarked;
