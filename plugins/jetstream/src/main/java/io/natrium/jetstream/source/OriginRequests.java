package io.natrium.jetstream.source;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends requests to an origin. Answers come on {@code $JSC.R.*} as with nats-server, for which the
 * permissions of leaf nodes are written. Earlier releases took them on the inbox of the internal
 * client, and a leaf node may be allowed only that, so repetitions try both. Owner: the shard's
 * thread.
 */
final class OriginRequests {

  static final String REPLY_PREFIX = "$JSC.R.";

  /** Other servers know the requests of mirrors and sources by these two prefixes. */
  private enum Reply {
    STANDARD(REPLY_PREFIX),
    INBOX("_INBOX.natrium.source.");

    private final String prefix;

    Reply(String prefix) {
      this.prefix = prefix;
    }

    Reply other() {
      return this == STANDARD ? INBOX : STANDARD;
    }
  }

  private final Executor shard;
  private final Supplier<InternalClient> clients;
  private Reply preferred = Reply.STANDARD;
  private boolean wasAnswered;

  OriginRequests(Executor shard, Supplier<InternalClient> clients) {
    this.shard = shard;
    this.clients = clients;
  }

  /** Whether any answer has come, so that a permission for them cannot be what is missing. */
  boolean wasAnswered() {
    return wasAnswered;
  }

  /** Begins an exchange whose answers go to a receiver, on the shard's thread. */
  Exchange open(Consumer<Message> receiver) {
    return new Exchange(receiver, preferred);
  }

  /** Begins an exchange beside one that has no answer, maybe for want of a permission. */
  Exchange openBeside(Consumer<Message> receiver) {
    return new Exchange(receiver, wasAnswered ? preferred : preferred.other());
  }

  /** Sends a request once, and gives up after a time. */
  CompletionStage<Message> send(Message request, Duration timeout) {
    CompletableFuture<Message> answer = new CompletableFuture<>();
    Reply tried = preferred;
    Exchange exchange = open(message -> answer.complete(message.copy()));
    if (!exchange.send(request)) {
      answer.completeExceptionally(new NoRespondersException(request.subject()));
    }
    answer
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .whenCompleteAsync(
            (message, failure) -> {
              exchange.close();
              preferred = failure instanceof TimeoutException ? tried.other() : preferred;
            },
            shard);
    return answer;
  }

  /** A request and its repetitions, whose answers count however late, until it is closed. */
  final class Exchange {

    private final InternalClient client = clients.get();
    private final Consumer<Message> receiver;
    private final Map<Reply, Subscription> replies = new EnumMap<>(Reply.class);
    private Reply next;

    private Exchange(Consumer<Message> receiver, Reply first) {
      this.receiver = receiver;
      next = first;
    }

    /** False if nobody is subscribed to the request. */
    boolean send(Message request) {
      String reply = replies.computeIfAbsent(next, this::subscribe).subject();
      next = next.other();
      Message asked = Message.of(request.subject(), reply, request.headers(), request.payload());
      return client.publish(asked) == PublishResult.DELIVERED;
    }

    private Subscription subscribe(Reply reply) {
      String subject = reply.prefix + AccountHash.of(UUID.randomUUID().toString());
      return client.subscribe(subject, null, shard, answer -> take(reply, answer));
    }

    private void take(Reply reply, Message answer) {
      if (!replies.isEmpty()) {
        preferred = reply;
        wasAnswered = true;
        receiver.accept(answer);
      }
    }

    void close() {
      replies.values().forEach(client::unsubscribe);
      replies.clear();
    }
  }
}
