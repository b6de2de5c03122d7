package io.natrium.shared.log;

/** What a record says. The order is part of the file format: add at the end, remove nothing. */
public enum RecordType {
  /** A message of a stream: sequence, time, subject, headers, payload. */
  MESSAGE,
  /** Messages that are gone; the payload lists their sequences. */
  REMOVED,
  /** All messages of a stream up to a sequence, or those of a subject, are gone. */
  PURGED,
  /** A stream was made or changed, or its state was written anew; the payload has it all. */
  STREAM,
  /** A stream was deleted with its messages and consumers. */
  STREAM_DELETED,
  /** A consumer was made or changed, or its state was written anew; the payload has it all. */
  CONSUMER,
  /** What a consumer delivered or was acknowledged since its last record. */
  CONSUMER_PROGRESS,
  /** A consumer was deleted. */
  CONSUMER_DELETED,
  /** A step of a Raft group, or its state; the payload says which. */
  GROUP,
  /** A command or a snapshot that a Raft group carries, and no stream applies. */
  GROUP_DATA,
  /** A change of what a stream has in an archive. The first one raises the version of the store. */
  ARCHIVE,
  /** A change of the objects that a stream uploads or will delete. It raises the version again. */
  ARCHIVE_LEDGER
}
