package io.natrium.jetstream.source;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends requests to an origin. Answers come on {@code $JSC.R.*} as with nats-server, for which the
 * permissions of leaf nodes are written. Earlier releases took them on the inbox of the internal
 * client, and a leaf node may be allowed only that, so each timeout switches between the two.
 * Thread: any.
 */
final class OriginRequests {

  static final String REPLY_PREFIX = "$JSC.R.";

  /** Other servers know the requests of mirrors and sources by these two prefixes. */
  private static final String INBOX_PREFIX = "_INBOX.natrium.source.";

  private final Executor executor;
  private final Duration timeout;
  private volatile boolean usesInbox;

  OriginRequests(Executor executor, Duration timeout) {
    this.executor = executor;
    this.timeout = timeout;
  }

  CompletionStage<Message> send(InternalClient client, Message request) {
    boolean toInbox = usesInbox;
    return request(client, request, toInbox ? INBOX_PREFIX : REPLY_PREFIX)
        .whenComplete(
            (answer, failure) -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              if (cause instanceof TimeoutException) {
                usesInbox = !toInbox;
              }
            });
  }

  private CompletionStage<Message> request(InternalClient client, Message request, String prefix) {
    CompletableFuture<Message> answer = new CompletableFuture<>();
    String reply = prefix + AccountHash.of(UUID.randomUUID().toString());
    Subscription subscription =
        client.subscribe(reply, null, executor, message -> answer.complete(message.copy()));
    answer.whenComplete((message, failure) -> client.unsubscribe(subscription));
    Message asked = Message.of(request.subject(), reply, request.headers(), request.payload());
    if (client.publish(asked) != PublishResult.DELIVERED) {
      answer.completeExceptionally(new NoRespondersException(request.subject()));
    }
    return answer.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }
}
