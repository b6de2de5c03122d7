package io.natrium.jetstream.messages;

import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;

/**
 * Follows the messages of a stream as they take effect; its consumers do. Owner: the stream's
 * thread. While a log recovers it is told nothing; it finds the messages that are there afterwards.
 */
public interface StreamListener {

  /** What follows a stream without consumers. */
  StreamListener NOBODY =
      new StreamListener() {
        @Override
        public boolean wants(Record message) {
          return false;
        }

        @Override
        public void onStored(Record message) {
          // nobody delivers it
        }

        @Override
        public void onRemoved(Record message) {
          // nobody has it
        }

        @Override
        public void onPurged() {
          // nobody has them
        }
      };

  /**
   * Whether a consumer will deliver a message that is about to be stored. With interest retention
   * the stream does not keep one that nobody wants.
   *
   * @param message has its subject at least; borrowed
   */
  boolean wants(Record message);

  /** A message can be read from now on; borrowed. */
  void onStored(Record message);

  /**
   * A message is gone: by a limit, its time to live, a request, or because it was {@linkplain
   * StoredMessages#settled settled}.
   *
   * @param message has its sequence and its subject; borrowed
   */
  void onRemoved(Record message);

  /** Called instead of {@link #onRemoved} where a limit or a time to live is the cause. */
  default void onEvicted(Record message) {
    onRemoved(message);
  }

  /** A message in flight was published on another subject than the one that it is stored on. */
  default void onRenamed(long sequence, Message publish) {}

  /** A publish was refused behind a sequence, which may be in flight; borrowed. */
  default void onRefused(Message publish, long after, boolean isAnswered) {}

  /** Many messages are gone at once, or are withheld or no longer, and were not told one by one. */
  void onPurged();

  /**
   * Whether an MQTT session may be waiting for the acknowledgement of a message.
   *
   * @param message has its sequence and its subject; borrowed
   */
  default boolean mayBeInFlight(Record message) {
    return true;
  }

  /** Whether acknowledged messages have yet to be settled, for which no disk is awaited. */
  default boolean isSettling() {
    return false;
  }
}
