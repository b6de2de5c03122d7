package io.natrium.http.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.BufferBudget;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Response;
import io.natrium.shared.jetstream.ApiResponse;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The NATS client of one request, with the rights of its credentials. Owner: the request's loop, on
 * which its stages complete.
 */
public final class Caller {
  private static final Logger LOG = LoggerFactory.getLogger(Caller.class);
  private static final String STATUS_LINE = "NATS/1.0 ";

  /** The requests for one message, which may be repeated. */
  private static final Pattern GET = Pattern.compile("\\.(DIRECT|STREAM\\.MSG)\\.GET\\.");

  private final Login login;
  private final Exchange exchange;
  private final Predicate<Duration> hasPaused;
  private final Set<Call> calls = new HashSet<>();
  private final Map<Mailbox, Subscription> subscriptions = new HashMap<>();

  /** Bytes of the last large reply, which count until the next one or the end of the request. */
  private final AtomicLong replyBytes = new AtomicLong();

  private boolean isClosed;

  Caller(Login login, Exchange exchange, Predicate<Duration> hasPaused) {
    this.hasPaused = hasPaused;
    this.login = login;
    this.exchange = exchange;
    exchange.onAbort(this::interrupt);
  }

  /** A subject token that nobody can guess. */
  public static String uniqueToken() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  /**
   * The code and text of a status message, such as {@code 404 No Messages}; empty for other
   * messages.
   */
  public static String statusOf(Message message) {
    String block = message.payloadLength() == 0 ? HeaderBlock.of(message) : "";
    int end = block.indexOf('\r');
    return block.startsWith(STATUS_LINE) && end > 0
        ? block.substring(STATUS_LINE.length(), end).strip()
        : "";
  }

  public static Problem noResponders(String subject) {
    return new Problem(
            503,
            (subject.startsWith("$JS.") ? "JetStream is off or unavailable: " : "")
                + "no responders on "
                + Quoted.of(subject))
        .with(Problem.Fate.NO_RESPONDERS);
  }

  Login login() {
    return login;
  }

  public Exchange exchange() {
    return exchange;
  }

  public String account() {
    return login.session().rights().account();
  }

  public int maxPayload() {
    return login.session().rights().maxPayload();
  }

  /** Where the account's mappings send a subject. */
  public String mapped(String subject) {
    return login.session().rights().mapped(subject);
  }

  public CompletableFuture<Boolean> mayPublish(String subject) {
    byte[] bytes = mapped(subject).getBytes(UTF_8);
    return login.ask(
        exchange.loop(), session -> session.rights().mayPublish(bytes, 0, bytes.length));
  }

  /** Fails with 403 before anything has changed. */
  public CompletableFuture<Void> requirePublish(String subject) {
    byte[] bytes = mapped(subject).getBytes(UTF_8);
    return login
        .ask(
            exchange.loop(),
            session -> {
              boolean may = session.rights().mayPublish(bytes, 0, bytes.length);
              if (!may) {
                session.input().reportRefusedPublish(subject);
              }
              return may;
            })
        .thenAccept(
            may -> {
              if (!may) {
                throw new Problem(
                    403, "Permissions Violation for Publish to " + Quoted.of(subject));
              }
            });
  }

  /**
   * Completes when the message has passed permissions, quotas and interceptors. Replies go to the
   * mailbox, if there is one.
   */
  public CompletableFuture<Void> publish(
      String subject, Headers headers, byte[] payload, @Nullable Mailbox replies) {
    return send(
            new Call(exchange.loop(), subject, headers.bytes(), payload, Call.NO_REPLY),
            replies == null ? null : replies.subject())
        .thenRun(() -> {});
  }

  public CompletableFuture<Message> request(
      String subject, Headers headers, byte[] payload, Duration timeout) {
    return replyTo(
        () -> new Call(exchange.loop(), subject, headers.bytes(), payload, timeout),
        subject.startsWith("$JS."));
  }

  /**
   * Sends a request to the API, and passes over the replies of other subscribers. Its timeout does
   * not expire because of a reload of JetStream.
   */
  public CompletableFuture<Message> askJetStream(String subject, byte[] payload, Duration timeout) {
    return replyTo(
        () -> {
          Call call = new Call(exchange.loop(), subject, new byte[0], payload, timeout);
          call.waitAgainIf(hasPaused);
          call.accept(
              reply ->
                  HeaderBlock.of(reply).contains("\r\nNats-Sequence:")
                      || !statusOf(reply).isEmpty()
                      || ApiResponse.isIn(reply));
          return call;
        },
        true);
  }

  /** Publishes likewise, and passes over the replies of others than one stream. */
  public CompletableFuture<Message> askStream(
      String subject, byte[] headers, byte[] payload, Duration timeout, Addressee stream) {
    Call call = new Call(exchange.loop(), subject, headers, payload, timeout);
    call.waitAgainIf(hasPaused);
    call.waitFor(stream);
    return replyTo(call);
  }

  /** A get whose answer is large and comes out of turn waits for its turn, and is made again. */
  private CompletableFuture<Message> replyTo(Supplier<Call> attempts, boolean isToApi) {
    Call call = attempts.get();
    BooleanSupplier isGet = () -> isToApi && GET.matcher(call.subject).find();
    BufferBudget budget = exchange.connection().budget();
    call.keepIf(
        size ->
            size <= Response.SLICE
                || (size <= budget.largestMessage()
                    && (!isGet.getAsBoolean() || exchange.reservation().ask(size))
                    && exchange.admit(size - replyBytes.getAndSet(size))));
    return replyTo(call)
        .exceptionallyCompose(
            failure -> {
              if (!(failure.getCause() instanceof Call.NoRoomException dropped)) {
                return CompletableFuture.failedFuture(failure);
              }
              if (dropped.size > budget.largestMessage()) {
                throw budget.tooLarge().with(Problem.Fate.UNKNOWN);
              }
              if (!isGet.getAsBoolean()) {
                throw BufferBudget.full().with(Problem.Fate.UNKNOWN);
              }
              return exchange
                  .reservation()
                  .await(dropped.size)
                  .thenCompose(turn -> replyTo(attempts, true));
            });
  }

  private CompletableFuture<Message> replyTo(Call call) {
    return send(call, login.replies().expect(call))
        .thenApply(
            reply -> {
              if (statusOf(reply).startsWith("503")) {
                throw noResponders(call.subject);
              }
              return reply;
            });
  }

  private CompletableFuture<Message> send(Call call, @Nullable String reply) {
    calls.add(call);
    login.publishes().add(call, reply);
    return call.result.whenComplete((message, failure) -> calls.remove(call));
  }

  /** Subscribes until the request ends. */
  public CompletableFuture<Mailbox> subscribe(String subject, @Nullable String queue) {
    Mailbox mailbox = new Mailbox(exchange, subject, this::overflowed);
    return login
        .ask(
            exchange.loop(),
            session -> {
              try {
                return session.subscribe(
                    subject.getBytes(UTF_8), queue == null ? null : queue.getBytes(UTF_8), mailbox);
              } catch (SecurityException refused) {
                throw new Problem(
                    403, "Subscription to " + Quoted.of(subject) + ": " + refused.getMessage());
              }
            })
        .thenApply(
            subscription -> {
              subscriptions.put(mailbox, subscription);
              exchange.checkNotAborted();
              return mailbox;
            });
  }

  public CompletableFuture<Mailbox> subscribeInbox() {
    return login.replies().isPermitted()
        ? subscribe(login.replies().newInbox() + 'm', null)
        : CompletableFuture.failedFuture(login.replies().refusal());
  }

  public void unsubscribe(Mailbox mailbox) {
    mailbox.close(new Problem(503, "the subscription has ended"));
    end(subscriptions.remove(mailbox));
  }

  /**
   * The reader still gets what waits for it, but must take no more from the other members of a
   * queue group.
   */
  private void overflowed(Mailbox mailbox) {
    LOG.info(
        "{} - Slow Consumer Detected: the HTTP subscription to {} ends",
        login.peer().host(),
        Quoted.of(mailbox.subject()));
    end(subscriptions.get(mailbox));
  }

  private void end(@Nullable Subscription subscription) {
    login
        .loop()
        .execute(
            () -> {
              if (subscription != null && subscription.isActive()) {
                login.session().unsubscribe(subscription, 0);
              }
            });
  }

  /** Thread: any. */
  void rightsChanged() {
    exchange
        .loop()
        .execute(
            () ->
                subscriptions.forEach(
                    (mailbox, subscription) -> {
                      if (!subscription.isActive()) {
                        mailbox.close(
                            new Problem(
                                403,
                                "Permissions Violation for Subscription to "
                                    + Quoted.of(mailbox.subject())));
                      }
                    }));
  }

  /** Thread: the login's loop. */
  void loginEnded(Problem why) {
    if (login
        .admitted()
        .isDone()) { // a refused login leaves the connection to a proxy's other users
      exchange
          .loop()
          .execute(
              () -> {
                if (!isClosed) {
                  exchange.abort(why);
                  interrupt(why);
                }
              });
    }
  }

  private void interrupt(Problem why) {
    calls.forEach(call -> call.interrupt(why));
    subscriptions.keySet().forEach(mailbox -> mailbox.close(why));
  }

  void close() {
    isClosed = true;
    List.copyOf(subscriptions.keySet()).forEach(this::unsubscribe);
    login.leave(this);
  }
}
