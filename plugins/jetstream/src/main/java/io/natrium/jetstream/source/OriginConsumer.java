package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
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
import io.natrium.spi.session.Subscription;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.time.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The consumer that an origin has for a stream that copies it: asks for it, and for another one
 * when something is missing or an {@link OriginWatch} finds it lost. Owner: the shard's thread.
 */
final class OriginConsumer {

  private static final Duration LONGEST_DELETION = Duration.ofSeconds(5);

  /** A consumer is replaced after so long at the earliest; it says something every second. */
  private static final long SILENCE = TimeUnit.SECONDS.toNanos(5);

  /** With a slower heartbeat, so many must be missed, in no less than {@link #SLOW_SILENCE}. */
  private static final int MISSED_HEARTBEATS = 3;

  private static final long SLOW_SILENCE = TimeUnit.SECONDS.toNanos(10);
  private static final long MAX_HEARTBEAT = TimeUnit.MINUTES.toNanos(1);

  /** {@link #patience} doubles so often at most. */
  private static final int MAX_DOUBLINGS = 4;

  private static final long MIN_INACTIVE = TimeUnit.SECONDS.toNanos(10);
  private static final long MAX_INACTIVE = TimeUnit.MINUTES.toNanos(30);

  private static final long SOON = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LATEST = TimeUnit.SECONDS.toNanos(5);

  /** A request that nobody hears stays in this server, so it may look often for the link. */
  private static final long WHILE_UNLINKED = TimeUnit.SECONDS.toNanos(1);

  /** Failures after which the log has it. At a start the first ones are normal. */
  private static final int TOLD = 4;

  private static final int MAX_CLEANUPS = 5;

  /** So many consumers in a row that say nothing at all are no coincidence. */
  private static final int MUTE_BEFORE_WARNING = 2;

  private enum State {
    /** It asks when that is due. */
    RESTING,
    ASKING,
    /** It has subscribed, and nothing has come yet. */
    SUBSCRIBED,
    COPYING,
    /** The consumer's last word was that it lacks an answer to flow control. */
    STALLED
  }

  private final Shard shard;
  private final CopyingStream copying;
  private final Origin origin;
  private final ConsumerRequest request;
  private final OriginRequests requests;
  private final OriginProbes probes;
  private final OriginWatch watch;
  private final CopyLog log;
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

  private State state = State.RESTING;
  private OriginRequests.Exchange exchange;
  private Subscription subscription;
  private long heard;
  private long due;
  private int level = ConsumerRequest.LEVEL;
  private long askedAt;

  /** How long the next consumer is to wait for the subscription, which a full link delays. */
  private long inactive = MIN_INACTIVE;

  /** Counts requests, so that late deliveries are known. */
  private int asked;

  private int failures;

  /** Consumers in a row that were lost before they said anything. */
  private int mute;

  /** Consumers that were lost before their first message, since the copy last caught up. */
  private int fruitless;

  private ApiError error;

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
    requests = new OriginRequests(shard, () -> shard.outbox(copying.account()).client());
    probes = new OriginProbes(requests, request, this::probeAnswered);
    watch = new OriginWatch(probes);
    log = new CopyLog(copying, origin);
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
        .send(Message.of(subject, null, null, new byte[0]), LONGEST_DELETION)
        .thenApply(
            answer ->
                JsonObject.read(new String(answer.payload(), UTF_8))
                    .object("error")
                    .number("err_code"))
        .handle(
            (code, failure) ->
                failure == null && (code == 0 || code == ErrorCode.CONSUMER_NOT_FOUND.number()));
  }

  /** Whether this has taken over the consumer of a source that is gone. */
  boolean hasConsumerOf(OriginConsumer gone) {
    return name.equals(gone.wantedName);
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
    if (state == State.RESTING) {
      if (copying.hasApplied(barrier)) {
        ask(now);
      } else {
        due = now + SOON;
      }
      return;
    }
    switch (watch.check(now)) {
      case PENDING -> keepWaiting(now);
      case UNLINKED -> unlinked(now);
      case LOST -> lost(now);
    }
  }

  private void keepWaiting(long now) {
    due = watch.due();
    if (probes.excuse().isPresent()) {
      error = probes.excuse().get();
    } else if (watch.isOverdue(now) || (state == State.ASKING && now - askedAt >= SILENCE)) {
      error = origin.failed("no answer in time");
    }
    if (watch.isOverdue(now)) {
      if (requests.wasAnswered()) {
        log.silence(error);
      } else {
        log.noAnswer();
      }
    }
  }

  private void probeAnswered() {
    watch.answered(shard.now());
    askAt(watch.due());
  }

  private void unlinked(long now) {
    fruitless = 0;
    fail(origin.failed("nobody answers on " + origin.api("CONSUMER.CREATE")), now);
    askAt(Math.min(due, now + WHILE_UNLINKED));
  }

  private void lost(long now) {
    if (state == State.ASKING) {
      fail(origin.failed("no answer in time"), now);
    } else if (state == State.STALLED) {
      log.noFlowControl();
      error = ErrorCode.SOURCE_CONSUMER_STALLED.with();
    } else if (!copier.hasDelivered() && copier.lag() > 0) {
      fruitless++;
    }
    if (state == State.SUBSCRIBED) {
      inactive = Math.min(MAX_INACTIVE, Math.max(MIN_INACTIVE, 2 * (now - askedAt)));
      if (++mute >= MUTE_BEFORE_WARNING) {
        log.noDeliveries(subscription.subject());
      }
    }
    disconnect();
    askAt(now);
  }

  private void ask(long now) {
    state = State.ASKING;
    askedAt = now;
    watch.begin(SILENCE, SILENCE, now);
    due = watch.due();
    exchange = requests.open(answer -> answered(answer, shard.now()));
    Duration threshold = Duration.ofSeconds(TimeUnit.NANOSECONDS.toSeconds(inactive));
    if (!exchange.send(request.message(copier.begin(), level, threshold))) {
      unlinked(now);
    }
  }

  private void answered(Message answer, long now) {
    if (watch.isOverdue(now)) {
      log.slowLink(now - askedAt);
    }
    disconnect();
    askAt(now + LATEST); // in case the answer cannot be handled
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

  private void rejected(JsonFields rejection, long now) {
    int code = rejection.integer("err_code");
    inactive = MIN_INACTIVE; // the origin may have a limit for it
    if (code == ErrorCode.CONSUMER_STREAM_IDENTITY_MISMATCH.number()) {
      log.createdAnew();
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
    long took = now - askedAt;
    if (took >= inactive && inactive < MAX_INACTIVE && !isDurable && !isOfUser()) {
      inactive = Math.min(MAX_INACTIVE, 4 * took);
      askAt(now); // the consumer has expired while its answer was on the way
      return;
    }
    if (isMisnamed()) { // the configuration has changed since the request
      askAt(now + SOON);
      return;
    }
    long before = consumer.object("delivered").map(last -> last.number("stream_seq")).orElse(0L);
    String identity = HeaderBlock.value(HeaderBlock.of(answer), "Nats-Stream-Identity");
    copier.begin(name.getBytes(UTF_8), before, identity == null ? "" : identity);
    copier.consuming(!config.text("ack_policy").equals("none"));
    copier.behind(consumer.number("num_pending"));
    error = null;
    heard = now;
    long limit = silenceLimit(config.number("idle_heartbeat"));
    watch.begin(limit, patience(limit), now);
    askAt(watch.due());
    int number = asked;
    subscription =
        shard
            .outbox(copying.account())
            .client()
            .subscribe(to, null, shard.sink(copying.number(), new Deliveries(number)));
    state = State.SUBSCRIBED;
  }

  /**
   * Between clusters, the answer to a probe may take another connection than the deliveries, and
   * overtake a large message. So each consumer that brings nothing leaves the next one more time.
   */
  private long patience(long limit) {
    return Math.max(limit, Backoff.delay(SILENCE, SILENCE << MAX_DOUBLINGS, fruitless + 1));
  }

  private static long silenceLimit(long heartbeat) {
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
    Copier.Outcome outcome = copier.take(message, now);
    hear(outcome == Copier.Outcome.STALLED, outcome != Copier.Outcome.MISSED, now);
    switch (outcome) {
      case FINE, STALLED -> {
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

  /** A consumer that only repeats that it is stalled makes no progress, so the watch goes on. */
  private void hear(boolean isStalled, boolean isInOrder, long now) {
    if (isStalled && state == State.STALLED) {
      watch.suspect(now);
      askAt(watch.due());
    } else if (isStalled) {
      state = State.STALLED;
    } else {
      if (isInOrder && watch.isOverdue(now)) {
        log.slowLink(now - heard);
      }
      state = State.COPYING;
      watch.heard(now);
      error = null;
    }
    heard = now;
    mute = 0;
    if (copier.lag() == 0) {
      fruitless = 0;
      inactive = MIN_INACTIVE;
    }
  }

  /** Nothing of what was copied and not applied is stored. */
  void rejected() {
    barrier = 0;
    copier.resume();
    disconnect();
    askAt(shard.now() + SOON);
  }

  private void fail(ApiError why, long now) {
    if (++failures == TOLD) {
      log.failed(why);
    }
    error = why;
    disconnect();
    askAt(now + Backoff.delay(2 * SOON, LATEST, failures));
  }

  private void askAt(long time) {
    due = time;
    wake.run();
  }

  private void disconnect() {
    asked++;
    state = State.RESTING;
    watch.stop();
    if (exchange != null) {
      exchange.close();
      exchange = null;
    }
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
    disconnect();
  }

  /**
   * Ends, and has the origin forget the consumer.
   *
   * @param isLast whether no other source of the origin stays, which may have the former name now
   */
  void remove(boolean isLast) {
    close();
    if (isOfUser()) {
      return;
    }
    if (isLast && cleanups > 0 && (isDurable || name.isEmpty())) {
      cleanUp();
    }
    // A user may have forged the answer that gave the name, to have another consumer deleted.
    boolean isOwn = name.startsWith(wantedName) || name.startsWith(formerName);
    delete(isOwn && !isDurable ? name : wantedName);
  }
}
