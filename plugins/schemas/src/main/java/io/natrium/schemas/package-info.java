/** Keeps the schemas of accounts current, and validates the payloads of their streams. */
@NullMarked
package io.natrium.schemas;

import org.jspecify.annotations.NullMarked;
