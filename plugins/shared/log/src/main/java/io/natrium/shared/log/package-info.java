/**
 * The records of streams and consumers and the logs that hold them: batches with checksums in a
 * journal, recovery, and compaction.
 */
package io.natrium.shared.log;
