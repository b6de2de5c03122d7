package io.natrium.jetstream.ingest;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.PublishResult;

/**
 * What a shard sends to the clients of one account. Receivers get it at the end of the round.
 * Owner: the shard's thread.
 */
public final class Outbox {

  /**
   * A subscription to this and a subject tells the routers of all servers that a PubAck answers
   * publishes there. They hold the replies of plain subscribers behind it.
   */
  public static final String PUB_ACK_MARKER = "$JSC.PUBACK.";

  private final InternalClient client;
  private final MessagePublisher publisher;
  private boolean isTouched;

  public Outbox(InternalClient client) {
    this.client = client;
    publisher = client.publisher();
  }

  /** The client that sends, to subscribe with. Thread: any. */
  public InternalClient client() {
    return client;
  }

  /**
   * Sends a message, which is borrowed for the call.
   *
   * @return false if nobody is subscribed
   */
  public boolean send(Message message) {
    isTouched = true;
    return publisher.publish(message) == PublishResult.DELIVERED;
  }

  /**
   * Sends a message to the subscribers of a subject, who are shown the message's own.
   *
   * @return false if nobody is subscribed
   */
  public boolean send(byte[] to, Message message) {
    isTouched = true;
    return publisher.publish(to, message) == PublishResult.DELIVERED;
  }

  /**
   * Sends a message likewise, whose reply subject is at the beginning of an array of its own.
   *
   * @param to must not change before the end of the round
   * @return false if nobody is subscribed
   */
  public boolean send(byte[] to, Message message, byte[] reply, int replyLength) {
    isTouched = true;
    return publisher.publish(to, message, reply, 0, replyLength) == PublishResult.DELIVERED;
  }

  /** See {@link MessagePublisher#answerNoResponders}. */
  public void answerNoResponders(Message request) {
    isTouched = true;
    publisher.answerNoResponders(request);
  }

  /** Whether anybody is subscribed to a subject. */
  public boolean hasInterest(byte[] subject) {
    return publisher.hasInterest(subject);
  }

  /** Whether anybody is subscribed to a subject in some account. */
  public boolean hasInterest(String account, byte[] subject) {
    return publisher.hasInterest(account, subject);
  }

  /** See {@link MessagePublisher#isCongested}. */
  public boolean isCongested(byte[] subject) {
    return publisher.isCongested(subject);
  }

  /** See {@link MessagePublisher#hasSubscriber}. */
  public boolean hasSubscriber(byte[] subject, byte[] queue) {
    return publisher.hasSubscriber(subject, queue);
  }

  public void flush() {
    if (isTouched) {
      isTouched = false;
      publisher.flush();
    }
  }

  /** Makes the next flush reach the publisher, even if nothing was sent. */
  public void touch() {
    isTouched = true;
  }

  public void close() {
    flush();
    client.close();
  }
}
