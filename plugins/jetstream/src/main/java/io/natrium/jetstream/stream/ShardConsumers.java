package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.store.Record;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The consumers of all streams of a {@link Shard}, as the shard and its streams use them. Owner:
 * the shard's thread.
 */
public interface ShardConsumers {

  /** A shard whose streams have no consumers. */
  ShardConsumers NONE =
      new ShardConsumers() {
        @Override
        public StreamListener add(HostedStream stream) {
          return StreamListener.NOBODY;
        }
      };

  /**
   * A stream was created, or found in the log. While the log recovers, records of its consumers
   * follow.
   *
   * @return follows its messages
   */
  StreamListener add(HostedStream stream);

  /** Takes the consumers of a stream out of the shard's records, because the stream has a group. */
  default ConsumerReplica replicate(long stream) {
    throw new UnsupportedOperationException("A shard without consumers replicates nothing");
  }

  /** The configuration of a stream was changed. */
  default void configure(long stream, StreamConfig changed) {}

  /** A stream is gone, because it was deleted or the server stops. */
  default void remove(long stream, boolean deleted) {}

  /** How many consumers a stream has. Thread: any; a snapshot. */
  default int count(long stream) {
    return 0;
  }

  /** Takes the state of a consumer at the last checkpoint; see {@code RecordLog.Applier}. */
  default void restore(Record record) {}

  /** Takes a record about a consumer; see {@code RecordLog.Applier}. */
  default void apply(Record record) {}

  /** The log has given everything; what is found in it may go on. */
  default void recovered(long now) {}

  /** Adds a record with the state of every consumer. */
  default void checkpoint() {}

  /** Nothing of what was added and not applied is stored. */
  default void rejected(IOException cause) {}

  /**
   * Does what is due and adds records; called for each batch of messages, and when {@link #due}
   * says.
   *
   * @return whether there is more to do at once
   */
  default boolean run(long now) {
    return false;
  }

  /** The shard ends: tells clients that wait, and adds records of all that has none yet. */
  default void end(long now) {}

  /** When {@link #run} is to be called at the latest, in ns since 1970; 0 for now. */
  default long due() {
    return Long.MAX_VALUE;
  }

  /** Passes a record with the state of each consumer of a stream, borrowed for the call. */
  default void describe(long stream, Consumer<Record> states) {}
}
