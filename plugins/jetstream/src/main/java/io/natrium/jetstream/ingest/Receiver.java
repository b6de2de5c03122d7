package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.ApiError;
import io.natrium.spi.session.Message;

/** Takes messages of clients on the thread of a shard. */
@FunctionalInterface
public interface Receiver {

  /**
   * Takes a message.
   *
   * @param message borrowed for the call
   * @param now the time of the shard
   */
  void receive(Message message, long now);

  /**
   * Answers a message if that changes nothing and needs no disk. On the publisher's thread, which
   * has the turn of the shard.
   *
   * @param message borrowed for the call
   * @return false if it did nothing, and the message has to be received
   */
  default boolean tryAnswer(Message message) {
    return false;
  }

  /** Whether the sender of a message is told if it is turned away. Thread: any. */
  default boolean tellsRefusal(Message message) {
    return message.replyLength() > 0;
  }

  /** Whether its stream has a message already, so that a drop loses nothing. Thread: any. */
  default boolean hasStored(Message message) {
    return false;
  }

  /**
   * Learns of a message that was dropped because too many wait.
   *
   * @param message has its reply subject only, borrowed for the call
   */
  default void refuse(Message message) {}

  /**
   * Answers a message with an error, because receiving it has failed or the shard ends.
   *
   * @param message may have its reply subject only, borrowed for the call
   */
  default void fail(Message message, ApiError error) {}

  /** Whether it adds its messages to the log, so that they have to wait for room there. */
  default boolean stores() {
    return false;
  }

  /** Name of the stream that keeps the messages, empty for none. */
  default String stream() {
    return "";
  }
}
