/** The write-ahead log: batches, their group commit, the records of a checkpoint, and recovery. */
@NullMarked
package io.natrium.shared.log.wal;

import org.jspecify.annotations.NullMarked;
