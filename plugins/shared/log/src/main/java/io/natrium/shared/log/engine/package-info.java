/**
 * The log of file streams. It joins the layers below, and decides when to checkpoint, seal, erase
 * and delete.
 */
package io.natrium.shared.log.engine;
