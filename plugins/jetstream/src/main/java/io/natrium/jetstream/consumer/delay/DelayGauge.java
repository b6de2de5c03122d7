package io.natrium.jetstream.consumer.delay;

import io.natrium.jetstream.config.MaxDelay;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.consumer.delay.BacklogFront.Mark;
import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.info.Activity;
import io.natrium.jetstream.consumer.info.Delay;
import io.natrium.jetstream.consumer.info.Delay.Risk;
import io.natrium.jetstream.consumer.info.Delay.Verdict;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.SequenceSet;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.messages.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link Delay} of a consumer. The age follows from replicated state, so a new leader
 * knows it at once; only the trend needs samples. Times are in ns on the monotonic clock. Owner:
 * the shard.
 */
public final class DelayGauge {

  /** What a reading costs beside its search, in the steps of a search. */
  public static final int STEPS = 500;

  private static final long SECOND = 1_000_000_000;
  private static final long DEFAULT_MAX = 30 * SECOND;

  /** A loss is reported for so long. */
  private static final long LOSING_FOR = 60 * SECOND;

  private static final int MAX_GIVEN_UP_CHECKED = 16;

  /** A stream with more consumers, such as that of a fleet, spends no memory on their charts. */
  private static final int MAX_CHARTED = 256;

  private final GaugedStream host;
  private final Consumer consumer;
  private BacklogFront front = new BacklogFront();

  /** Null while the consumer has no backlog. */
  private @Nullable LagHistory history;

  private @Nullable BacklogChart chart;

  /** What the metadata says, else 0. */
  private long configuredMax;

  private long missed;
  private long missedAt;

  public DelayGauge(GaugedStream host, Consumer consumer) {
    this.host = host;
    this.consumer = consumer;
  }

  /** Follows a new configuration. */
  public void configured() {
    configuredMax = MaxDelay.of(consumer.config().metadata()).map(Timestamp::span).orElse(0L);
  }

  /** The consumer has another position or filter. */
  public void restart() {
    front = new BacklogFront();
    history = null;
  }

  /**
   * Adds to the history, and returns the risk of a loss. Call it at each {@link
   * LagHistory#INTERVAL}. It runs for each consumer of an idle server, so it works out no verdict.
   */
  public Risk sample(long now) {
    Mark oldest = findOldest();
    Risk risk = risk(headroom(now), now);
    boolean hasBacklog = oldest.state != Lookup.ABSENT && oldest.sequence > 0;
    if (hasBacklog) {
      if (history == null) {
        history = new LagHistory();
      }
      history.add(now, lag(), oldest.sequence, host.messages().lastSequence());
    } else {
      history = null;
    }
    addToChart(hasBacklog, now);
    return risk;
  }

  private Mark findOldest() {
    // A list reads all consumers in one round, so they share a slice.
    long maxSteps = Math.max(STEPS, ReadQueue.SLICE_STEPS / Math.max(1, host.count()));
    front.update(consumer, host.messages(), maxSteps);
    return front.oldest();
  }

  /** Leaves a gap rather than count the backlog, which may have to read the store. */
  private void addToChart(boolean hasBacklog, long now) {
    if (host.count() > MAX_CHARTED) {
      chart = null;
    } else if (!hasBacklog || consumer.upcoming().isCounted()) {
      PendingMessages pending = consumer.state().pending();
      chart = chart == null ? new BacklogChart() : chart;
      chart.add(
          now, hasBacklog ? consumer.upcoming().size() + pending.held() : 0, pending.inFlight());
    }
  }

  /** Bytes of heap for the chart. */
  public long memory() {
    return chart == null ? 0 : chart.memory();
  }

  /** The activity that goes with a delay that was just read. */
  public Activity activity(Delay delay, long now) {
    return new Activity(
        delay.isStuck() ? consumer.dispatcher().ackSubjectOf(delay.sequence()) : "",
        consumer.requests() == null ? List.of() : consumer.requests().describe(now),
        chart == null ? List.of() : chart.samples(now));
  }

  public Delay read(long now) {
    Mark oldest = findOldest();
    long age = oldest.age(now);
    PendingMessages pending = consumer.state().pending();
    int slot = front.pending.state == Lookup.ABSENT ? -1 : pending.find(oldest.sequence);
    slot = slot >= 0 && pending.isHeld(slot) ? -1 : slot;
    double growth = growth(age, now);
    Headroom headroom = headroom(now);
    Risk risk = risk(headroom, now);
    return new Delay(
        verdict(age, slot, growth, now),
        age,
        max(),
        oldest.state == Lookup.ABSENT ? 0 : oldest.sequence,
        slot < 0 ? 0 : pending.deliveries(slot),
        oldest.state == Lookup.PENDING,
        growth,
        risk,
        headroom.left(),
        missed);
  }

  private long max() {
    return configuredMax > 0 ? configuredMax : DEFAULT_MAX;
  }

  private long lag() {
    return consumer.upcoming().balance() + consumer.state().pending().size();
  }

  /** A worker that has emptied its backlog a moment ago has no trend, whatever the samples hit. */
  private double growth(long age, long now) {
    if (age <= Math.min(max(), DEFAULT_MAX) / 2 && !isFallingBehind(age, now)) {
      return 0;
    }
    return history == null ? Double.NaN : history.growth(lag(), now);
  }

  private boolean isFallingBehind(long age, long now) {
    return history != null && age > LagHistory.INTERVAL && history.risingFor(now) > DEFAULT_MAX;
  }

  private Verdict verdict(long age, int slot, double growth, long now) {
    if (host.config().isStandby()) {
      return Verdict.OK; // its workers are at the origin
    }
    if (host.config().name().startsWith(MqttQueues.STREAM_PREFIX) && !consumer.hasReceiver()) {
      return Verdict.OK; // the queue of a sleeping device
    }
    if (now < consumer.pausedUntil()) {
      return Verdict.PAUSED;
    }
    // A new consumer gets its time for the messages that were there before it.
    boolean isLate =
        Math.min(age, now - consumer.createdAt()) > max()
            || (configuredMax == 0 && isFallingBehind(age, now));
    if (!isLate) {
      return hasGivenUp() ? Verdict.MAX_DELIVER : Verdict.OK;
    }
    ConsumerState state = consumer.state();
    boolean isIdle = now - Math.max(state.deliveredAt(), state.acknowledgedAt()) > max() / 2;
    if (slot >= 0 && (isIdle ? consumer.hasReceiver() : isStuck(slot, now))) {
      return state.pending().deliveries(slot) > 1 ? Verdict.REDELIVERING : Verdict.UNACKNOWLEDGED;
    }
    if (isIdle) {
      return Verdict.STALLED;
    }
    return growth < 0 ? Verdict.CATCHING_UP : Verdict.SLOW;
  }

  /** Whether the oldest message stays, as opposed to a backlog that is worked off in its order. */
  private boolean isStuck(int slot, long now) {
    PendingMessages pending = consumer.state().pending();
    long sequence = pending.sequence(slot);
    if (history != null && history.oldestFor(sequence, now) > max() / 2) {
      return true;
    }
    return (history == null || !history.hasMovedTo(sequence))
        && (pending.deliveries(slot) > 1 || now - pending.time(slot) > max() / 2);
  }

  private boolean hasGivenUp() {
    SequenceSet givenUp = consumer.state().givenUp();
    int size = consumer.config().maxDeliver() == 1 ? 0 : givenUp.size();
    for (int at = Math.max(0, size - MAX_GIVEN_UP_CHECKED); at < size; at++) {
      if (host.messages().mayContain(givenUp.get(at))) {
        return true;
      }
    }
    return false;
  }

  /** Messages that wait for their keys are undelivered too, and may be as old as any pending. */
  private Mark unseen() {
    return consumer.state().pending().held() > 0 ? front.oldest() : front.undelivered;
  }

  private Headroom headroom(long now) {
    Mark unseen = unseen();
    if (unseen.state == Lookup.ABSENT) {
      return Headroom.UNLIMITED;
    }
    double inflow = history == null ? 0 : history.inflow(host.messages().lastSequence(), now);
    return Headroom.of(host.config(), host.messages(), unseen.sequence, unseen.age(now), inflow);
  }

  private Risk risk(Headroom headroom, long now) {
    if (host.config().isStandby()) {
      return Risk.SAFE;
    }
    long counted = consumer.upcoming().countMissed();
    boolean isNew = now - consumer.createdAt() < LagHistory.INTERVAL;
    if (counted > missed) {
      missed = counted;
      missedAt = now;
    }
    if (missed > 0 && now - missedAt < LOSING_FOR) {
      return Risk.LOSING;
    }
    // Each replay of a full stream begins at its limit, and a tiny stream is always there.
    return headroom.isNearLimit() && !isNew && unseen().age(now) > SECOND
        ? Risk.AT_RISK
        : Risk.SAFE;
  }
}
