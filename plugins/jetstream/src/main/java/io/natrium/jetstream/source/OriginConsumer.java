package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.ingest.Stall;
import io.natrium.jetstream.messages.SourceInfo;
import io.natrium.jetstream.shard.Parking;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.SourcePosition;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.NoRespondersException;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer that an origin has for a stream that copies it: asks for it, and for another one
 * when it fails or something is missing. Owner: the shard's thread.
 */
final class OriginConsumer {

  private static final Logger LOG = LoggerFactory.getLogger(OriginConsumer.class);
  private static final Duration LONGEST_ANSWER = Duration.ofSeconds(5);

  /** An origin that says nothing for so long is asked again; it says something every second. */
  private static final long SILENCE = TimeUnit.SECONDS.toNanos(5);

  /** With a slower heartbeat, so many must be missed, in no less than {@link #SLOW_SILENCE}. */
  private static final int MISSED_HEARTBEATS = 3;

  private static final long SLOW_SILENCE = TimeUnit.SECONDS.toNanos(10);
  private static final long MAX_HEARTBEAT = TimeUnit.MINUTES.toNanos(1);

  private static final long SOON = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LATEST = TimeUnit.SECONDS.toNanos(5);

  /** A request that nobody hears stays in this server, so it may look often for the link. */
  private static final long WHILE_UNLINKED = TimeUnit.SECONDS.toNanos(1);

  /** Failures after which the log has it. At a start the first ones are normal. */
  private static final int TOLD = 4;

  private static final int MAX_CLEANUPS = 5;

  /** By then both kinds of reply subject have been tried. */
  private static final int SILENCES_BEFORE_WARNING = 2;

  private final Shard shard;
  private final CopyingStream copying;
  private final Origin origin;
  private final ConsumerRequest request;
  private final OriginRequests requests;
  private final Copier copier;
  private final Runnable wake;
  private final String domain;
  private String name = "";

  /**
   * The name that the configuration gives the consumer, and the one that it may have had before.
   */
  private String wantedName;

  private String formerName;

  /** Whether the origin keeps messages for the consumer, so that one left behind would do harm. */
  private boolean isDurable;

  /** Attempts left to delete the consumer with the former name. */
  private int cleanups;

  /** The copy that has to be stored before a consumer with another name may start behind it. */
  private long barrier;

  private Subscription subscription;
  private long heard;
  private long stallTime = SILENCE;
  private long due;
  private int level = ConsumerRequest.LEVEL;

  /** Counts requests, so that late answers and deliveries are known. */
  private int asked;

  private int failures;
  private int silences;
  private ApiError error;
  private boolean isClosed;

  /**
   * Begins to copy at the next {@link #run}.
   *
   * @param wake called when there is something to run for
   */
  OriginConsumer(Shard shard, CopyingStream copying, Origin origin, String domain, Runnable wake) {
    this.shard = shard;
    this.copying = copying;
    this.origin = origin;
    this.wake = wake;
    request = new ConsumerRequest(copying, origin, domain);
    requests = new OriginRequests(shard, LONGEST_ANSWER);
    this.domain = domain;
    copier = new Copier(copying, origin);
    wantedName = "";
    formerName = "";
    configured();
  }

  /** Follows the configuration of the stream, whose other sources decide the consumer's name. */
  void configured() {
    String wanted = origin.consumer(copying.config(), copying.account(), domain);
    if (!wanted.equals(wantedName)) {
      wantedName = wanted;
      formerName = origin.formerConsumer(copying.config(), copying.account(), domain);
      cleanups = origin.isMirror() || isOfUser() ? 0 : MAX_CLEANUPS;
      if (isMisnamed()) {
        disconnect();
        barrier = copying.next() - 1;
        askAt(shard.now());
      }
    }
  }

  private boolean isOfUser() {
    return !origin.source().consumerName().isEmpty();
  }

  private boolean isMisnamed() {
    return isDurable && !name.equals(wantedName);
  }

  /** Whether the origin keeps the messages of this source for a consumer with its present name. */
  boolean isEstablished() {
    return isOfUser() || (!name.isEmpty() && !isMisnamed());
  }

  boolean needsCleanup() {
    return cleanups > 0 && isDurable && subscription != null;
  }

  /** Deletes the consumer with the former name, which would keep messages for ever. */
  void cleanUp() {
    int left = cleanups - 1;
    cleanups = 0;
    delete(formerName)
        .thenAcceptAsync(isGone -> cleanups = isGone ? cleanups : Math.max(cleanups, left), shard);
  }

  /** Completes with whether the origin has no such consumer any more. */
  private CompletionStage<Boolean> delete(String consumer) {
    String subject = origin.api("CONSUMER.DELETE." + origin.source().name() + '.' + consumer);
    return requests
        .send(
            shard.outbox(copying.account()).client(), Message.of(subject, null, null, new byte[0]))
        .thenApply(
            answer ->
                JsonObject.read(new String(answer.payload(), UTF_8))
                    .object("error")
                    .number("err_code"))
        .handle(
            (code, failure) ->
                failure == null && (code == 0 || code == ErrorCode.CONSUMER_NOT_FOUND.number()));
  }

  /** Asks for its consumer only after the deletion of one that may have the same name. */
  void startAfter(CompletionStage<?> deletion) {
    due = shard.now() + 2 * LONGEST_ANSWER.toNanos();
    deletion.thenRunAsync(() -> askAt(shard.now()), shard);
  }

  Origin origin() {
    return origin;
  }

  /** The last message that was copied, in effect or not. */
  SourcePosition position() {
    return copier.position();
  }

  /** When {@link #run} is to be called. */
  long due() {
    return due;
  }

  SourceInfo info(long now) {
    long active = heard == 0 ? -1 : Math.max(0, now - heard);
    ApiError why = error == null ? copier.refusal() : error;
    return new SourceInfo(
        origin.source(), copier.sequence(), copier.lag(), active, Optional.ofNullable(why));
  }

  /** Does what is due. */
  void run(long now) {
    if (subscription != null && heard + stallTime > now) {
      due = heard + stallTime;
    } else if (!copying.hasApplied(barrier)) {
      due = now + SOON;
    } else {
      if (subscription != null) {
        warnOfSilence("nothing arrives on " + Quoted.of(subscription.subject()));
      }
      ask(now);
    }
  }

  /** A leaf node drops what its user may not send or receive, and neither side logs that. */
  private void warnOfSilence(String what) {
    if (++silences == SILENCES_BEFORE_WARNING) {
      LOG.warn(
          "Stream {} cannot copy {}: {}; over a leaf node, check that its user is allowed that subject",
          copying.config().name(),
          escaped(origin.source().name()),
          escaped(what));
    }
  }

  private void ask(long now) {
    disconnect();
    Outbox outbox = shard.outbox(copying.account());

    due = now + 2 * LONGEST_ANSWER.toNanos(); // in case the answer cannot be handled
    int number = ++asked;
    requests
        .send(outbox.client(), request.message(copier.begin(), level))
        .whenComplete(
            (answer, failure) ->
                shard.execute(
                    () -> {
                      if (number == asked && !isClosed) {
                        answered(answer, failure, shard.now());
                      }
                    }));
  }

  private void answered(Message answer, Throwable failure, long now) {
    if (failure != null) {
      unreachable(failure, now);
      return;
    }
    try {
      String body = new String(answer.payload(), UTF_8);
      JsonFields fields = new JsonFields(JsonObject.read(body));
      Optional<JsonFields> rejection = fields.object("error");
      if (rejection.isPresent()) {
        rejected(rejection.get(), now);
      } else {
        connect(answer, fields, now);
      }
    } catch (JsonException invalid) {
      fail(origin.failed("invalid answer: " + invalid.getMessage()), now);
    }
  }

  private void unreachable(Throwable failure, long now) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof NoRespondersException) {
      fail(origin.failed("nobody answers on " + origin.api("CONSUMER.CREATE")), now);
      askAt(Math.min(due, now + WHILE_UNLINKED));
    } else {
      warnOfSilence("no answer comes on " + OriginRequests.REPLY_PREFIX + '>');
      fail(origin.failed("no answer in time"), now);
    }
  }

  private void rejected(JsonFields rejection, long now) {
    int code = rejection.integer("err_code");
    if (code == ErrorCode.CONSUMER_STREAM_IDENTITY_MISMATCH.number()) {
      LOG.warn(
          "{}, which stream {} copies, was created anew",
          escaped(origin.source().name()),
          copying.config().name());
      copier.createdAnew();
      askAt(now);
    } else if (level > 0
        && (code == ErrorCode.REQUIRED_API_LEVEL.number()
            || code == ErrorCode.INVALID_JSON.number())) {
      level = level == ConsumerRequest.LEVEL ? level - 1 : 0; // an older server
      askAt(now);
    } else {
      fail(new ApiError(rejection.integer("code"), code, rejection.text("description")), now);
    }
  }

  private void connect(Message answer, JsonFields consumer, long now) {
    JsonFields config = consumer.object("config").orElseThrow(() -> new JsonException("no config"));
    name = consumer.text("name");
    String to = config.text("deliver_subject");
    if (name.isEmpty() || !Subjects.isValidLiteral(to)) {
      throw new JsonException("no name or deliver subject");
    }
    if (!origin.source().consumerName().isEmpty()
        && !config.text("ack_policy").equals("flow_control")) {
      fail(origin.needsAcknowledgements(), now);
      return;
    }
    isDurable = !isOfUser() && !config.text("durable_name").isEmpty();
    if (isMisnamed()) { // the configuration has changed since the request
      askAt(now + SOON);
      return;
    }
    long before = consumer.object("delivered").map(last -> last.number("stream_seq")).orElse(0L);
    String identity = HeaderBlock.value(HeaderBlock.of(answer), "Nats-Stream-Identity");
    copier.begin(name.getBytes(UTF_8), before, identity == null ? "" : identity);
    copier.behind(consumer.number("num_pending"));
    error = null;
    heard = now;
    stallTime = stallTime(config.number("idle_heartbeat"));
    askAt(now + stallTime);
    int number = asked;
    subscription =
        shard
            .outbox(copying.account())
            .client()
            .subscribe(to, null, shard.sink(copying.number(), new Deliveries(number)));
  }

  private static long stallTime(long heartbeat) {
    return heartbeat <= ConsumerRequest.HEARTBEAT.toNanos()
        ? SILENCE
        : Math.max(SLOW_SILENCE, MISSED_HEARTBEATS * Math.min(heartbeat, MAX_HEARTBEAT));
  }

  /** The messages of one subscription. */
  private final class Deliveries implements Receiver, Parking.Target {

    private final long number;

    Deliveries(long number) {
      this.number = number;
    }

    @Override
    public void receive(Message message, long now) {
      shard.queues().offer(this, this, message, now);
    }

    @Override
    public boolean stores() {
      return true;
    }

    @Override
    public boolean offer(Message message, long now) {
      return number != asked || take(message, now);
    }

    @Override
    public boolean isLoading() {
      return copying.isLoading();
    }

    @Override
    public Stall takeStall() {
      return copying.takeStall();
    }

    @Override
    public void refuse(Message message) {
      // The next delivery or heartbeat shows the gap, and the origin is asked again.
    }

    @Override
    public void fail(Message message, ApiError cause) {
      refuse(message);
    }
  }

  /** False if the message has to come again. */
  private boolean take(Message message, long now) {
    heard = now;
    silences = 0;
    switch (copier.take(message, now)) {
      case FINE -> {
        failures = 0;
        if (message.payloadLength() == 0) {
          wake.run(); // it may have to be answered
        }
      }
      case WAIT -> {
        return false;
      }
      case MISSED -> {
        disconnect();
        askAt(now + SOON);
      }
      case REFUSED -> fail(copier.refusal(), now);
    }
    return true;
  }

  /** Nothing of what was copied and not applied is stored. */
  void rejected() {
    barrier = 0;
    copier.resume();
    disconnect();
    askAt(shard.now() + SOON);
  }

  /** Tenants and other servers write these texts, and an embedder's log may not escape them. */
  private static String escaped(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return Quoted.escaped(bytes, 0, bytes.length);
  }

  private void fail(ApiError why, long now) {
    if (++failures == TOLD) {
      LOG.warn(
          "Stream {} cannot copy {}: {}",
          copying.config().name(),
          escaped(origin.source().name()),
          escaped(why.description()));
    }
    error = why;
    disconnect();
    askAt(now + Math.min(LATEST, SOON << Math.min(failures, 10)));
  }

  private void askAt(long time) {
    due = time;
    wake.run();
  }

  private void disconnect() {
    asked++;
    if (subscription != null) {
      shard.outbox(copying.account()).client().unsubscribe(subscription);
      subscription = null;
    }
  }

  /** Answers flow control as far as copies are stored; false if more is to be answered. */
  boolean answer() {
    return subscription == null || copier.answer(shard.outbox(copying.account()));
  }

  /** Ends, and leaves the consumer to whoever goes on with the source. */
  void close() {
    isClosed = true;
    disconnect();
  }

  /**
   * Ends, and has the origin forget the consumer.
   *
   * @param isLast whether no other source of the origin stays, which may have the former name now
   */
  CompletionStage<?> remove(boolean isLast) {
    close();
    if (isOfUser()) {
      return CompletableFuture.completedStage(null);
    }
    if (isLast && cleanups > 0 && (isDurable || name.isEmpty())) {
      cleanUp();
    }
    // A user may have forged the answer that gave the name, to have another consumer deleted.
    boolean isOwn = name.startsWith(wantedName) || name.startsWith(formerName);
    return delete(isOwn && !isDurable ? name : wantedName);
  }
}
