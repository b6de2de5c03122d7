/**
 * The log of file streams. It joins the layers below, and decides when to checkpoint, seal, erase
 * and delete.
 */
@NullMarked
package io.natrium.shared.log.engine;

import org.jspecify.annotations.NullMarked;
