/** The log's clock, its tasks on the owner's thread, and what happens when one fails. */
@NullMarked
package io.natrium.shared.log.task;

import org.jspecify.annotations.NullMarked;
