package io.natrium.kernel.session;

import io.natrium.spi.Registration;
import io.natrium.spi.transport.Endpoint;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Pings an idle connection and closes it when it no longer answers. Owned by its loop.
 *
 * <p>As in the reference the first ping follows CONNECT within about two seconds, to measure the
 * round trip; later ones are left out while the client sends by itself. The shorter of the last two
 * round trips counts, since the loop may look at an answer late; so the second ping is never left
 * out.
 *
 * <p>On a slow link a ping or its answer waits behind messages. It is not counted while they move.
 */
public final class Keepalive {

  private static final long FIRST_PING = TimeUnit.SECONDS.toNanos(2);
  private static final long ROUND_TRIP_VALID = TimeUnit.HOURS.toNanos(1);
  private static final long NO_BACKLOG = Long.MAX_VALUE;

  private final Session session;
  private Registration timer = () -> {};
  private int unanswered;
  private long pingedAt;
  private long measuredAt;
  private long lastRoundTrip;
  private long heardAt = System.nanoTime();

  /** What the transport had taken at the last look, if there was a backlog. */
  private long takenOfBacklog = NO_BACKLOG;

  private volatile long roundTrip;

  Keepalive(Session session) {
    this.session = session;
  }

  /** Starts with the normal interval. */
  public void start() {
    arm(interval());
  }

  /** Starts the short first interval after CONNECT. */
  public void connected() {
    long first = Math.min(interval(), FIRST_PING);
    arm(first + ThreadLocalRandom.current().nextLong(Math.max(1, first / 5)));
  }

  void heard() {
    heardAt = System.nanoTime();
  }

  /** The client was paused or is within a message, so its answers may wait behind its messages. */
  public void excuse() {
    unanswered = 0;
  }

  /** The client answered a ping. */
  public void answered() {
    unanswered = 0;
    if (pingedAt == 0) {
      return;
    }
    long now = System.nanoTime();
    long measured = Math.max(1, now - pingedAt);
    pingedAt = 0;
    if (lastRoundTrip != 0) {
      measuredAt = now;
    }
    roundTrip = lastRoundTrip == 0 ? measured : Math.min(measured, lastRoundTrip);
    lastRoundTrip = measured;
  }

  /** Nanoseconds, 0 until a ping was answered. Thread: any. */
  long roundTrip() {
    return roundTrip;
  }

  void stop() {
    timer.close();
  }

  private long interval() {
    Duration interval =
        session
            .channel()
            .peer()
            .endpoint()
            .flatMap(Endpoint::pingInterval)
            .orElse(session.limits().pingInterval());
    return interval.toNanos();
  }

  private void arm(long delay) {
    timer.close();
    timer = session.schedule(Duration.ofNanos(delay), this::fire);
  }

  private void fire() {
    if (session.isClosing()) {
      return;
    }
    if (hasBacklogAdvanced()) {
      excuse();
    }
    long now = System.nanoTime();
    boolean measured = measuredAt != 0 && now - measuredAt < ROUND_TRIP_VALID;
    boolean quiet = now - heardAt >= interval();
    if ((quiet || !measured) && !session.pauses().isPaused()) {
      if (unanswered + 1 > session.limits().pingMax()) {
        session.stale();
        return;
      }
      unanswered++;
      session.ping();
      pingedAt = System.nanoTime();
    }
    arm(interval());
  }

  /** Without a backlog, a write proves nothing: the socket of a dead peer takes bytes too. */
  private boolean hasBacklogAdvanced() {
    long before = takenOfBacklog;
    takenOfBacklog = session.outbound().pending() > 0 ? session.outbound().taken() : NO_BACKLOG;
    return takenOfBacklog != NO_BACKLOG && takenOfBacklog > before;
  }

  /** Notes a round trip that the protocol of a plugin has measured. */
  public void measured(long nanos) {
    roundTrip = nanos;
  }
}
