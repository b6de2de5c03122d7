package io.natrium.jetstream.source;

import java.util.concurrent.TimeUnit;

/**
 * Tells a slow link from a loss while an origin is silent. Time alone proves nothing, because one
 * message may take minutes. So it sends probes: a link keeps its order, and their answers come
 * behind whatever is on its way.
 *
 * <p>The first answer shows that the origin has all that was sent to it, such as the subscription
 * or an answer to flow control. A second probe follows once the origin has had time to act on that.
 * If its answer also finds silence, nothing more will come.
 *
 * <p>Times are in ns. Owner: the shard's thread.
 */
final class OriginWatch {

  /** Requests that the origin answers without changing anything. */
  interface Probes {

    /** Sends one; false if nobody is subscribed to it. */
    boolean send();

    /** Ignores the answers to all that were sent. */
    void forget();
  }

  enum Verdict {
    /** What is awaited may still come. */
    PENDING,
    /** No server that could be the origin is connected. */
    UNLINKED,
    /** The origin answers, but what is awaited has not come before that. */
    LOST
  }

  private enum Phase {
    LISTENING,
    PROBING,
    PAUSING,
    CONFIRMING,
    CONFIRMED
  }

  private static final long PAUSE = TimeUnit.SECONDS.toNanos(1);

  /** A probe is repeated, because a link that reconnects loses it. */
  private static final long REPEAT = TimeUnit.SECONDS.toNanos(3);

  private final Probes probes;
  private Phase phase = Phase.LISTENING;
  private long limit;
  private long patience;
  private long heardAt;
  private long probesAt;

  OriginWatch(Probes probes) {
    this.probes = probes;
  }

  /**
   * Begins to wait for something new.
   *
   * @param newLimit the silence that is unusual; probes begin after half of it
   * @param newPatience the silence before which nothing counts as lost
   */
  void begin(long newLimit, long newPatience, long now) {
    limit = newLimit;
    patience = newPatience;
    heard(now);
  }

  /** Takes a sign of life. */
  void heard(long now) {
    heardAt = now;
    stop();
  }

  /** The origin is alive and sends nothing, so the silence counts as having reached its limit. */
  void suspect(long now) {
    heardAt = phase == Phase.LISTENING ? Math.min(heardAt, now - limit) : heardAt;
  }

  void stop() {
    if (phase != Phase.LISTENING) {
      phase = Phase.LISTENING;
      probes.forget();
    }
  }

  /** Takes the answer to a probe. */
  void answered(long now) {
    if (phase == Phase.PROBING) {
      probes.forget();
      phase = Phase.PAUSING;
      probesAt = now + PAUSE;
    } else if (phase == Phase.CONFIRMING) {
      phase = Phase.CONFIRMED;
    }
  }

  /** Whether the silence has lasted for twice the limit, and not even a probe is answered. */
  boolean isOverdue(long now) {
    return phase == Phase.PROBING && now - heardAt >= 2 * limit;
  }

  /** When {@link #check} is to be called. */
  long due() {
    return switch (phase) {
      case LISTENING -> heardAt + limit / 2;
      case CONFIRMED -> Math.min(probesAt, heardAt + patience);
      case PROBING -> {
        long overdueAt = heardAt + 2 * limit;
        yield overdueAt > probesAt - REPEAT ? Math.min(probesAt, overdueAt) : probesAt;
      }
      case PAUSING, CONFIRMING -> probesAt;
    };
  }

  /** Does what is due. */
  Verdict check(long now) {
    if (now < due()) {
      return Verdict.PENDING;
    }
    if (phase == Phase.CONFIRMED && now - heardAt >= patience) {
      return Verdict.LOST;
    }
    if (phase == Phase.LISTENING) {
      phase = Phase.PROBING;
    } else if (phase == Phase.PAUSING) {
      phase = Phase.CONFIRMING;
    }
    probesAt = now + REPEAT;
    return probes.send() ? Verdict.PENDING : Verdict.UNLINKED;
  }
}
