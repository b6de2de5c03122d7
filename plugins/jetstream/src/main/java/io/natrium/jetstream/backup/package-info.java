/**
 * Backups of single streams over the network, exchangeable with nats-server. The archive of 2.15
 * has the state, the consumers and the messages; that of 2.14 is a tar of the stream's files. Both
 * are compressed with S2 and sent in chunks. Each backup and each restore has a thread of its own,
 * which may block; the streams are only read and written in small pieces on theirs.
 */
package io.natrium.jetstream.backup;
