/**
 * The format of a sealed chunk: messages of one stream in ascending order, in checksummed blocks,
 * with an index in a footer. A chunk is immutable and holds no absolute offset, so it can be copied
 * anywhere. This package knows nothing of files, threads or the write-ahead log.
 *
 * <pre>
 * BLOCK ... BLOCK   TABLE   SUBJECTS   MESSAGES
 * </pre>
 *
 * <p>Each part is a frame. The footer can be rebuilt from the blocks. Damage that reaches from the
 * blocks into MESSAGES also hits SUBJECTS, so a start notices it without reading MESSAGES.
 */
@NullMarked
package io.natrium.shared.log.chunk;

import org.jspecify.annotations.NullMarked;
