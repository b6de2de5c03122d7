package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A client that lives inside the server: no socket, no protocol, the same routing and accounts as
 * any other. Thread: any; calls are serialised by the client.
 */
@Stable
@DoNotImplement
public interface InternalClient extends AutoCloseable {

  /** Publishes and flushes. A malformed subject gives {@link PublishResult#OVER_LIMIT}. */
  PublishResult publish(Message message);

  /** Publishes a body without headers or reply, and flushes. */
  default PublishResult publish(String subject, byte[] body) {
    return publish(Message.of(subject, null, null, body));
  }

  /** Whether anybody is subscribed to a subject, so that a message there is worth making. */
  boolean hasInterest(String subject);

  /**
   * Whether anybody is subscribed to exactly this subject, outside of a queue group. A client may
   * name an inbox that its wildcard subscription matches, and subscribe to it only afterwards.
   */
  default boolean hasLiteralInterest(String subject) {
    return hasInterest(subject);
  }

  /**
   * Subscribes with a sink that is called on the threads of publishers, several at a time, and must
   * not block. This is the way for many messages; most services want an executor.
   *
   * @param queue queue group, null for none
   * @throws IllegalArgumentException if the subject is not valid
   */
  Subscription subscribe(String subject, String queue, MessageSink sink);

  /**
   * Subscribes. Messages are copied and passed to the sink one after another on the executor.
   * Publishers pause while more than 4 MiB wait; over 64 MiB the newest messages are dropped, which
   * the log says. Both come earlier with a small heap: all such queues share a quarter of it.
   *
   * @param queue queue group, null for none
   * @throws IllegalArgumentException if the subject is not valid
   */
  Subscription subscribe(String subject, String queue, Executor executor, MessageSink sink);

  /** Opens a publisher for many messages from one thread. It ends with the client. */
  MessagePublisher publisher();

  /** Ends a subscription. */
  void unsubscribe(Subscription subscription);

  /**
   * Ends a subscription, but still passes the messages that have matched it already; they may
   * arrive after the call has returned. For two seconds, a request that another server has sent for
   * it and that nobody here takes gets "no responders", unless another server has a subscription
   * for it.
   */
  default void drain(Subscription subscription) {
    unsubscribe(subscription);
  }

  /**
   * Publishes a request and waits for one answer.
   *
   * @param request its reply subject is replaced
   * @return completes with the answer, or fails with a TimeoutException, or with a {@link
   *     NoRespondersException} when nobody is subscribed
   */
  CompletionStage<Message> request(Message request, Duration timeout);

  /** Requests with a body and no headers, see {@link #request(Message, Duration)}. */
  default CompletionStage<Message> request(String subject, byte[] body, Duration timeout) {
    return request(Message.of(subject, null, null, body), timeout);
  }

  /** Removes all its subscriptions. Idempotent. */
  @Override
  void close();
}
