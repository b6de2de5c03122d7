/** The write-ahead log: batches, their group commit, the records of a checkpoint, and recovery. */
package io.natrium.shared.log.wal;
