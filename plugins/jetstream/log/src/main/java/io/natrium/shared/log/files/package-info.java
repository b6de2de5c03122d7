/**
 * The directory of a store, its disk space, and what is kept in memory about each segment and chunk
 * file.
 */
package io.natrium.shared.log.files;
