package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/**
 * Publishes many messages from one thread: messages to the same receivers are appended together,
 * and receivers are asked to send once per {@link #flush}. For single messages from any thread
 * there is {@link InternalClient#publish(Message)}.
 *
 * <p>Thread: one at a time, the owner's. Nothing blocks.
 */
@Stable
@DoNotImplement
public interface MessagePublisher extends AutoCloseable {

  /** Publishes a message, which is borrowed for the call. Receivers get it with the next flush. */
  PublishResult publish(Message message);

  /**
   * Publishes a message to the subscribers of one subject who are shown another, as a stream does
   * that delivers {@code orders.1} to the inbox of a consumer. The caller vouches for {@link
   * Message#hasSendableSubjects}.
   *
   * @param to the subject whose subscribers get it
   * @param message its subject is the one that they are shown
   */
  PublishResult publish(byte[] to, Message message);

  /**
   * Publishes a message likewise, whose reply subject is in an array of its own: nothing has to be
   * copied to bring a stored message and the subject of its acknowledgement together.
   *
   * @param to must not change before the next flush
   * @param reply borrowed for the call
   * @param replyLength 0 for no reply subject
   */
  PublishResult publish(byte[] to, Message message, byte[] reply, int replyOffset, int replyLength);

  /**
   * Answers a request that it has received with "no responders", unless somebody else may answer
   * it: if the request also crosses a leaf node connection or a gateway from here, or if the
   * requester is behind a leaf node connection. Since SPI 1.5.
   */
  default void answerNoResponders(Message request) {
    publish(Message.noResponders(request));
  }

  /**
   * Whether anybody is subscribed to a subject. For the reply subject that a service import of this
   * server has made, that is whether the requester still is.
   */
  boolean hasInterest(byte[] subject);

  /**
   * Whether anybody is subscribed to a subject in some account; false if there is no such one.
   * Stable since SPI 1.3.
   */
  boolean hasInterest(String account, byte[] subject);

  /**
   * Whether somebody is subscribed to this very subject, without a wildcard. Stable since SPI 1.3.
   *
   * @param queue the queue group that the subscriber is in, null for none
   */
  boolean hasSubscriber(byte[] subject, byte[] queue);

  /** Whether anybody is subscribed to a subject other than by a wildcard in the first token. */
  boolean hasSpecificInterest(byte[] subject);

  /**
   * Whether the receiver of a subject is behind a route, a gateway or a leaf node link that has a
   * backlog. An overflow would close the link for all who share it, so the sender of a large
   * message asks again after a few milliseconds if it can wait.
   *
   * @see Sessions#hasRoomToSend
   * @since 1.5
   */
  default boolean isCongested(byte[] subject) {
    return false;
  }

  /**
   * Asks the receivers of everything published so far to send.
   *
   * @return false if a receiver is behind; a publisher that can wait then asks {@link #awaitRoom}
   */
  boolean flush();

  /**
   * Asks for a call when the receiver that was behind at the last flush has caught up. A receiver
   * that takes nothing is closed at its limit, and {@code resume} may then never run.
   *
   * @param resume run once, on any thread
   * @return false if no receiver is behind; {@code resume} is not run then
   */
  boolean awaitRoom(Runnable resume);

  /** Ends the publisher. Idempotent. */
  @Override
  void close();
}
