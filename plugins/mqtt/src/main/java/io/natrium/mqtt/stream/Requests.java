package io.natrium.mqtt.stream;

import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.ApiResponse;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.session.PublishResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Sends requests and takes their answers on a subject below {@code $MQTT}. An ordinary inbox would
 * show sessions and retained messages to a subscriber of {@code #}. Thread: any; stages complete on
 * the plugin's thread.
 */
public final class Requests {
  private static final long PAUSE_NANOS = 1_000_000_000;

  private final InternalClient client;
  private final String inbox;
  private final Executor thread;
  private final Map<String, Open> open = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();

  private long checkedAt = Monotonic.nanos();
  private boolean wasLate;
  private volatile Domain domain = new Domain("");

  private record Open(
      String subject,
      long deadline,
      Predicate<Message> isAnswer,
      CompletableFuture<Message> answer) {}

  /**
   * Subscribes to the answers.
   *
   * @param inbox a subject that no other server uses
   */
  public Requests(InternalClient client, String inbox, Executor thread) {
    this.client = client;
    this.inbox = inbox + '.';
    this.thread = thread;
    listen();
  }

  /**
   * Subscribes to the answers, and cancels the requests whose answers may be lost. The kernel ends
   * the subscriptions of a plugin before it drains the plugin.
   */
  public void listen() {
    List<Open> unheard = List.copyOf(open.values());
    client.subscribe(inbox + '*', null, thread, this::answered);
    unheard.forEach(request -> request.answer().cancel(false));
  }

  /** Cancels the open requests, whose client is closed. */
  public void cancelAll() {
    open.values().forEach(request -> request.answer().cancel(false));
  }

  /**
   * Sends a request. The stage fails if nobody is subscribed, or nobody answers in time. Any
   * subscriber may reply, so {@code isAnswer} picks the reply that counts.
   */
  public CompletionStage<Message> send(
      String subject, byte[] headers, byte[] body, Duration timeout, Predicate<Message> isAnswer) {
    return send(subject, headers, viewOf(body), timeout, isAnswer);
  }

  static Message viewOf(byte[] payload) {
    return new Message().wrap(payload).payload(0, payload.length);
  }

  /** Likewise with the payload of a message. */
  CompletionStage<Message> send(
      String subject, byte[] headers, Message body, Duration timeout, Predicate<Message> isAnswer) {
    String reply = inbox + numbers.incrementAndGet();
    CompletableFuture<Message> answer = new CompletableFuture<>();
    open.put(reply, new Open(subject, Monotonic.nanos() + timeout.toNanos(), isAnswer, answer));
    if (client.publish(body.copyAs(subject, reply, headers)) != PublishResult.DELIVERED) {
      open.remove(reply);
      answer.completeExceptionally(new NoRespondersException(subject));
    }
    return answer;
  }

  /** The domain whose acknowledgements count. */
  public Domain domain() {
    return domain;
  }

  void domain(Domain own) {
    domain = own;
  }

  private void answered(Message message) {
    Open request = open.get(message.subject());
    boolean isUnheard = ApiResponse.isNoResponders(message);
    if (request == null || !(isUnheard || request.isAnswer().test(message))) {
      return;
    }
    open.remove(message.subject());
    if (isUnheard) {
      request.answer().completeExceptionally(new NoRespondersException(request.subject()));
    } else {
      request.answer().complete(message.copy());
    }
  }

  /** Fails the requests whose time is over. Thread: the plugin's, twice a second. */
  public void expire() {
    long now = Monotonic.nanos();
    wasLate = !wasLate && now - checkedAt > PAUSE_NANOS;
    checkedAt = now;
    if (wasLate) {
      return; // the process was paused, so the answers may be on their way
    }
    open.forEach(
        (reply, request) -> {
          if (now - request.deadline() > 0 && open.remove(reply, request)) {
            request
                .answer()
                .completeExceptionally(new TimeoutException("no answer on " + request.subject()));
          }
        });
  }
}
