/** JSON Schema validation within limits of time and memory, and without any input or output. */
@NullMarked
package io.natrium.schemas.validation;

import org.jspecify.annotations.NullMarked;
