package io.natrium.jetstream.consumer.receiver;

import io.natrium.spi.session.Message;

/** Who gets the messages of a consumer: pull requests, or the subscribers of a subject. */
public interface Receivers {

  /** What became of a message. */
  enum Outcome {
    SENT,
    /** Only receivers that may not read it are waiting, and the consumer passes over it. */
    WITHHELD,
    /** Nobody takes it now. */
    NOT_TAKEN
  }

  /** Whether somebody takes messages now. */
  boolean isReady();

  /**
   * Before a large message, gives the turn to one who is not behind a congested link.
   *
   * @param pending as for {@link #send}
   * @return false if the message has to wait
   */
  boolean chooseUncongested(long pending);

  /**
   * Sends a message to one of them.
   *
   * @param message subject, headers and payload, borrowed for the call
   * @param reply the reply subject, from the beginning of the array
   * @param pending how many messages there are to deliver after this one
   */
  Outcome send(Message message, byte[] reply, int replyLength, long pending, long now);

  /** There is nothing to deliver now. */
  void onEnd(long now);

  /** Does what is due: heartbeats, ends of requests. */
  void onTime(long now);

  /** When {@link #onTime} is to be called. */
  long due();

  /** Why nobody takes messages now, in a few words; empty if somebody does. */
  String waitsFor();

  /** A message of so many bytes is delivered and recorded. */
  default void delivered(int bytes, long now) {}

  /** Bytes of heap for those who wait. */
  default long memory() {
    return 0;
  }
}
