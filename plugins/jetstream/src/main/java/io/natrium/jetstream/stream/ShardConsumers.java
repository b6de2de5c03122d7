package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The consumers of all streams of a {@link Shard}, as the shard and its streams use them. Owner:
 * the shard's thread.
 */
public interface ShardConsumers {

  /**
   * A stream was created, or found in the log. While the log recovers, records of its consumers
   * follow.
   *
   * @return follows its messages
   */
  StreamListener add(HostedStream stream);

  /** Takes the consumers of a stream out of the shard's records, because the stream has a group. */
  ConsumerReplica replicate(long stream);

  /**
   * Stops the consumers of a stream that has lost its group or has another name, and keeps them
   * until {@link #resume} or the end of the recovery.
   *
   * @return follows its messages from now on
   */
  StreamListener rehost(HostedStream stream);

  /**
   * Runs the consumers after {@link #rehost}, unless the stream is offline.
   *
   * @param reason why the stream itself is offline, empty if it is not
   * @return why the stream is offline, empty if it is not
   */
  String resume(long stream, String reason, long now);

  /** The configuration of a stream was changed. */
  void configure(long stream, StreamConfig changed);

  /** A stream is gone, because it was deleted or the server stops. */
  void remove(long stream, boolean deleted);

  /** How many consumers a stream has. Thread: any; a snapshot. */
  int count(long stream);

  /** Takes the state of a consumer at the last checkpoint; see {@code RecordLog.Applier}. */
  void restore(Record record);

  /** Takes a record about a consumer; see {@code RecordLog.Applier}. */
  void apply(Record record);

  /**
   * Keeps the consumers of a stream from running if the stream or one of them needs a newer release
   * (VER-03). Call it before they would begin to run.
   *
   * @param reason why the stream itself is unsupported, empty if it is not
   * @return why the stream is offline, empty if it is not
   */
  String stopIfUnsupported(long stream, String reason);

  /** The log has given everything; what is found in it may go on. */
  void recovered(long now);

  /** Adds a record with the state of every consumer. */
  void checkpoint();

  /** Nothing of what was added and not applied is stored. */
  void rejected(IOException cause);

  /**
   * Does what is due and adds records; called for each batch of messages, and when {@link #due}
   * says.
   *
   * @return whether there is more to do at once
   */
  boolean run(long now);

  /** The shard ends: tells clients that wait, and adds records of all that has none yet. */
  void end(long now);

  /** The log is closed: tells the clients that still wait, and adds no record. */
  default void dismiss() {}

  /** When {@link #run} is to be called at the latest; 0 means at once. */
  long due();

  /** Passes a record with the state of each consumer of a stream, borrowed for the call. */
  void describe(long stream, Consumer<Record> states);

  /** Passes a record of each running consumer of a stream in files that the log does not have. */
  default void describeUnstored(long stream, Consumer<Record> states) {}

  /** Writes which clients the running consumers of a stream have pinned. */
  default void handOverPins(long stream, Packed to) {}

  /** Pins those clients again. */
  default void takeOverPins(long stream, Packed from, long now) {}

  /**
   * Stops or resumes all deliveries and timers, around a reload. An acknowledgement that has waited
   * in the reload must not find its message delivered again.
   */
  default void rest(boolean rests, long now) {}

  /** Adds records that delete the push consumers of an offline stream. */
  default void deletePushConsumers(long stream, long now) {}

  /** The wall clock has stepped. */
  default void onClockStep() {}
}
