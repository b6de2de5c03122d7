package io.natrium.jetstream.consumer.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import org.jspecify.annotations.Nullable;

/** Where consumers send. Receivers get it when the batch ends. Owner: the stream's thread. */
public interface Outlet {

  /**
   * Sends a message to the subscribers of a subject.
   *
   * @param to the subject whose subscribers get it
   * @param message what they are shown; its reply is not used. Borrowed for the call
   * @param reply their reply subject, from the beginning of the array
   * @param replyLength 0 for no reply
   * @return false if nobody is subscribed
   */
  boolean send(byte[] to, Message message, byte[] reply, int replyLength);

  /**
   * Publishes to a stream of the account, whatever its subjects are. The acknowledgement goes to
   * the reply subject.
   *
   * @return false if there is no such stream
   */
  boolean publish(String stream, Message message);

  /** Answers a request with "no responders", unless another JetStream may have received it. */
  default void answerNoResponders(Message request) {
    String status = "503\r\nNats-Subject: " + request.subject();
    Status.send(this, request.reply().getBytes(UTF_8), status);
  }

  /** Whether the connections have room for a large message. */
  default boolean hasRoomToSend(long bytes) {
    return true;
  }

  /** Whether a large message to a subject has to wait for the backlog of a link. */
  default boolean isCongested(byte[] subject) {
    return false;
  }

  /** Whether anybody is subscribed to a subject. */
  boolean hasInterest(byte[] subject);

  /** Whether anybody is subscribed to a subject in another account. */
  default boolean hasInterest(String account, byte[] subject) {
    return false;
  }

  /**
   * Whether a deliver subject has a subscriber. A wildcard does not count.
   *
   * @param queue the group that the subscriber is in, null for none
   */
  default boolean hasSubscriber(byte[] subject, byte @Nullable [] queue) {
    return hasInterest(subject);
  }
}
