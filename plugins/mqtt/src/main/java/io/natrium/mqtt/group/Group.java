package io.natrium.mqtt.group;

import io.natrium.mqtt.stream.LatestRun;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.wire.Quoted;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the consumer of a group for as long as a session is subscribed, and no longer. Every server
 * reviews every group.
 *
 * <p>A new member subscribes, stores its session, and then writes the consumer. A review reads the
 * consumer, then the sessions, and ends only the revision that it has read. So it either sees the
 * member or ends nothing that the member relies on. Owned by the plugin's thread.
 */
final class Group {
  private static final Logger LOG = LoggerFactory.getLogger(Group.class);
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long INTERVAL = 2 * SECOND;
  private static final long WARNING_PAUSE = 600 * SECOND;

  /** For so long, members that were last seen at another server may just be out of reach. */
  private static final long GRACE = 5 * SECOND;

  private static final int MAX_WRITES = 8;
  private static final int WINDOW_OVER_LIMIT = 10121;

  private enum Finding {
    /** A review is under way, or wanted. */
    OPEN,
    EXISTS,
    GONE,
    FAILED
  }

  private final GroupContext context;
  private final String name;
  private final GroupConsumer consumer;
  private final StoredMembers stored;
  private final Map<String, LocalGroup> locals;
  private final LatestRun reviewing = new LatestRun(this::runReview);
  private final LatestRun admitting = new LatestRun(() -> write(MAX_WRITES));
  private Finding finding = Finding.EXISTS;
  private long dueAt = Monotonic.nanos();
  private long graceEndsAt = dueAt + GRACE;
  private long hiddenUntil = dueAt;
  private long leftAt = dueAt - SECOND;
  private long warnedAt = dueAt - WARNING_PAUSE;
  private long reviewedAt = dueAt;
  private long heardAt = dueAt;

  Group(GroupContext context, String name, StoredMembers stored, Map<String, LocalGroup> locals) {
    this.context = context;
    this.name = name;
    this.stored = stored;
    this.locals = locals;
    consumer = new GroupConsumer(context, name);
  }

  GroupConsumer consumer() {
    return consumer;
  }

  /** Completes when the consumer keeps messages for a new member. */
  CompletionStage<Void> admit() {
    return admitting.ask();
  }

  /** The subscription is all that shows a clean session, and may reach the consumer later. */
  private CompletionStage<Void> write(int tries) {
    return consumer
        .keep(0)
        .thenCompose(
            info -> info.flag("push_bound") || tries == 1 || !isLocal() ? DONE : write(tries - 1));
  }

  /** The same for a session that has been a member all along. */
  CompletionStage<Void> resume() {
    long ackWait = context.sessions().ackWait().toNanos();
    return consumer
        .find()
        .thenApply(info -> info.filter(it -> it.object("config").number("ack_wait") == ackWait))
        .thenCompose(info -> info.filter(consumer::lasts).isPresent() ? DONE : admit());
  }

  /** Some server has a member; a hidden one is not subscribed to the consumer. */
  void onAnnounced(boolean isHidden) {
    heardAt = Monotonic.nanos();
    hiddenUntil = isHidden ? heardAt + INTERVAL : hiddenUntil;
  }

  /** A member at this server has unsubscribed or disconnected. */
  void onLeft() {
    if (!isLocal()) {
      leftAt = Monotonic.nanos();
      graceEndsAt = leftAt;
      dueAt = leftAt + SECOND;
    }
  }

  private boolean isLocal() {
    LocalGroup local = locals.get(name);
    return local != null && local.queue().hasMembers();
  }

  private long inFlight() {
    LocalGroup local = locals.get(name);
    return local == null ? 0 : local.inFlight();
  }

  long dueAt() {
    return dueAt;
  }

  boolean isDue(long now) {
    return finding != Finding.OPEN
        && (now - dueAt >= 0 || (finding == Finding.EXISTS && consumer.isTight(inFlight())));
  }

  /** Whether it needs no more reviews. */
  boolean isGone() {
    return finding == Finding.GONE && reviewedAt - heardAt > 0 && !isLocal() && !stored.has(name);
  }

  /** Completes after a review, also if that has failed: another one follows. */
  CompletionStage<Void> review() {
    return reviewing.ask();
  }

  private CompletionStage<?> runReview() {
    finding = Finding.OPEN;
    reviewedAt = Monotonic.nanos();
    dueAt = reviewedAt + (isLocal() ? GRACE : INTERVAL);
    return consumer
        .find()
        .thenCompose(
            info ->
                stored
                    .confirmOne(name, () -> graceEndsAt = reviewedAt)
                    .thenCompose(isStored -> decide(info, isStored))
                    .thenApply(done -> info.isPresent() ? Finding.EXISTS : Finding.GONE))
        .handleAsync(this::onReviewed, context.thread());
  }

  private CompletionStage<Void> decide(Optional<JsonObject> info, boolean isStored) {
    long now = Monotonic.nanos();
    LocalGroup local = locals.get(name);
    if (local != null) {
      consumer.define(local.subscription());
    }
    if (isStored || local != null) {
      return keep(info);
    }
    if (info.isEmpty()) {
      return DONE;
    }
    if (info.get().flag("push_bound") || hasHiddenMembers(now)) {
      graceEndsAt = now - leftAt < SECOND ? graceEndsAt : now + GRACE;
      return keep(info);
    }
    return now - graceEndsAt < 0
        ? DONE
        : stored.catchUp().thenCompose(isCurrent -> isCurrent ? end(info.get()) : DONE);
  }

  /** A frozen server announces nothing, and a gateway does not show subscriptions. */
  private boolean hasHiddenMembers(long now) {
    return now - hiddenUntil < 0 || context.client().hasLiteralInterest(context.loadSubject(name));
  }

  private CompletionStage<Void> keep(Optional<JsonObject> info) {
    long inFlight = inFlight();
    if (info.filter(consumer::lasts).isEmpty()) {
      return consumer.keep(0).thenRun(() -> {});
    }
    return consumer.isTight(inFlight) ? consumer.keep(inFlight).thenRun(() -> {}) : DONE;
  }

  /** nats-server checks no revision, so a slow review ends nothing. */
  private CompletionStage<Void> end(JsonObject info) {
    dueAt = Monotonic.nanos();
    return isLocal() || stored.has(name) || dueAt - reviewedAt > INTERVAL
        ? DONE
        : consumer.end(info).thenAccept(this::onEnded);
  }

  private void onEnded(long dropped) {
    if (dropped > 0) {
      LOG.warn(
          "Dropped {} MQTT messages in account {} with the last member of the shared subscription {}",
          dropped,
          Quoted.of(context.account()),
          consumer.describe());
    }
  }

  private Finding onReviewed(@Nullable Finding found, @Nullable Throwable failure) {
    int code = failure == null ? 0 : StreamException.codeOf(failure);
    finding = found == null ? Finding.FAILED : found;
    if (code == ApiError.STREAM_NOT_FOUND) {
      finding = Finding.GONE;
    }
    boolean lasts = code == WINDOW_OVER_LIMIT || code == StreamException.TOO_MANY_CONSUMERS;
    if (failure != null && lasts && reviewedAt - warnedAt >= WARNING_PAUSE) {
      warnedAt = reviewedAt;
      LOG.warn(
          "A JetStream limit holds up an MQTT shared subscription: {}",
          StreamException.reasonOf(failure));
    } else if (failure != null) {
      LOG.debug("Unable to review MQTT group {}, will try again: {}", name, failure.toString());
    }
    return finding;
  }
}
