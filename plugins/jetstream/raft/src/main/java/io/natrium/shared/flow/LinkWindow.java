package io.natrium.shared.flow;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * How many bytes a sender may have in flight: what its link carries in about two round trips.
 *
 * <p>The sender puts probes between its data, and the receiver answers each when it has all before
 * it. An answer gives the delivery rate and the round-trip time (RTT). The window is that rate
 * times the target RTT, which is the base RTT of the empty link plus a bounded queueing delay.
 * Senders that share a link see the same queue, so together they keep to that delay. The formula is
 * that of FAST TCP, and the base RTT is measured again as in BBR.
 *
 * <p>Times are in ns. Owner: the sender's thread.
 */
public final class LinkWindow {

  /** The smallest useful window. Each answer adds as much, which evens out the senders' shares. */
  public static final long STEP = 4 << 10;

  private static final int PROBES_PER_WINDOW = 4;
  private static final int MAX_PROBES = 64;

  /** The queueing delay of a short link is this part of the longest one. It absorbs pauses. */
  private static final int SHORTEST_QUEUE = 5;

  /** A window shrinks when no answer has confirmed it for so long, and a target RTT more. */
  private static final long PERIOD = TimeUnit.MILLISECONDS.toNanos(500);

  /** A window that has not been used for so long, and two target RTTs more, starts again. */
  private static final long IDLE = TimeUnit.SECONDS.toNanos(1);

  /** The base RTT is measured again after so long, and {@link #BASE_TRIPS} round trips more. */
  private static final long BASE_AGE = TimeUnit.SECONDS.toNanos(10);

  private static final int BASE_TRIPS = 16;

  /** A pause of one round trip in so many is cheaper than a longer queue. */
  private static final int NEGLIGIBLE_TRIP = 32;

  private enum Phase {
    /** The next answer gives the base RTT. */
    STARTING,
    FILLING,
    /** The window is half of what the link holds, so that the queue empties. */
    DRAINING,
    /** Likewise for one more round trip, in which other senders drain too. */
    DRAINED
  }

  /**
   * A probe without an answer.
   *
   * @param sent all bytes before it
   * @param bytes the part of them that the link has had to deliver since a time
   */
  private record Probe(long id, long at, long sent, long bytes, long since) {}

  private final long min;
  private final long initial;
  private final long max;
  private final long longestQueue;
  private final ArrayDeque<Probe> probes = new ArrayDeque<>(0);

  private Phase phase = Phase.STARTING;
  private long phaseAt;
  private long size;
  private long sizedAt;

  /** The size without what is only assumed. */
  private long measured;

  /** The highest size that an answer has shown since then, and whether one met hardly a queue. */
  private long best;

  private boolean hadRoom;
  private long baseRtt;
  private long baseAt;
  private long drainedRtt;
  private long sent;
  private long probed;
  private long lastMessage;

  /** With one large message at a time, the link would stand idle for a round trip after each. */
  private boolean sendsPairs;

  /** The bytes that were confirmed or sent before a pause, and since when the link has others. */
  private long delivered;

  private long deliveredAt;

  /**
   * Begins with the initial window. The maximum overrides the other two sizes.
   *
   * @param longestQueue the queueing delay that the sender may cause on a long link
   */
  public LinkWindow(long min, long initial, long max, long longestQueue) {
    this.min = Math.min(min, max);
    this.initial = Math.min(initial, max);
    this.max = max;
    this.longestQueue = longestQueue;
    size = this.initial;
  }

  /** The bytes that may be in flight. */
  public long size() {
    return size;
  }

  /** The bytes that the link has lately been seen to carry in some time. */
  public long carriedIn(long time) {
    return (long) ((double) Math.min(size, measured) * time / targetRtt());
  }

  /** The bytes that count against the window. */
  public long inFlight() {
    return sent - delivered;
  }

  /** Whether one more message may be sent, however large it is. */
  public boolean isOpen() {
    boolean isSecond = sendsPairs && phase == Phase.FILLING && inFlight() <= lastMessage;
    return inFlight() < (isSecond ? max : limit());
  }

  private long limit() {
    return phase == Phase.DRAINING || phase == Phase.DRAINED
        ? Math.max(min, (long) (size / 2.0 * baseRtt / targetRtt()))
        : size;
  }

  /** A sender may take the queue of others for the base RTT; the cap ends that escalation. */
  private long targetRtt() {
    return Math.min(2 * longestQueue, baseRtt + Math.max(longestQueue / SHORTEST_QUEUE, baseRtt));
  }

  /** Counts a message. */
  public void sent(long bytes, long now) {
    if (probes.isEmpty() && isStale(sizedAt, now)) {
      resize(0, initial, now); // the link may have changed
      enter(isStale(baseAt, now) ? Phase.STARTING : phase, now);
      delivered = sent;
      sendsPairs = false;
    }
    deliveredAt = delivered == sent ? now : deliveredAt;
    sent += bytes;
    lastMessage = bytes;
  }

  private boolean isStale(long time, long now) {
    return now - time > IDLE + 2 * targetRtt();
  }

  /**
   * Whether a probe is due. Ask after each message and each answer. A probe into an empty link
   * shows the base RTT without the time that a large message takes.
   */
  public boolean wantsProbe() {
    return sent == probed
        ? phase != Phase.FILLING && probes.isEmpty()
        : (sent - probed) * PROBES_PER_WINDOW >= limit() && probes.size() < MAX_PROBES;
  }

  /**
   * Notes a probe, due or not.
   *
   * @param id higher than that of the last one
   */
  public void probed(long id, long now) {
    if (probes.isEmpty() || sent > probed && probes.size() < MAX_PROBES) {
      probes.add(new Probe(id, now, sent, sent - delivered, sent == delivered ? now : deliveredAt));
      probed = sent;
    }
  }

  /** Takes the answer to a probe, or to anything behind it. Earlier probes count as lost. */
  public void answered(long id, long now) {
    while (!probes.isEmpty() && probes.getFirst().id() <= id) {
      Probe probe = probes.removeFirst();
      delivered = probe.sent();
      deliveredAt = now;
      if (probe.id() == id) {
        long rtt = Math.max(1, now - probe.at());
        followDelay(probe, rtt, now);
        followRate(probe, rtt, now);
      }
    }
  }

  private void followDelay(Probe probe, long rtt, long now) {
    boolean isOfPhase = probe.at() >= phaseAt;
    if (rtt <= baseRtt || phase == Phase.STARTING || probe.bytes() == 0) {
      rebase(rtt, now);
    }
    drainedRtt = isOfPhase ? Math.min(drainedRtt, rtt) : drainedRtt;
    if (phase == Phase.STARTING) {
      enter(Phase.FILLING, now);
    } else if (phase == Phase.FILLING) {
      if (now - baseAt > BASE_AGE + BASE_TRIPS * baseRtt) {
        drain(now);
      }
    } else if (isOfPhase && phase == Phase.DRAINING) {
      enter(Phase.DRAINED, now);
    } else if (isOfPhase) {
      rebase(drainedRtt, now);
      enter(Phase.FILLING, now);
    }
  }

  private void drain(long now) {
    drainedRtt = Long.MAX_VALUE;
    enter(Phase.DRAINING, now);
  }

  private void rebase(long rtt, long now) {
    baseRtt = Math.min(rtt, 2 * longestQueue);
    baseAt = now;
  }

  /** The best answer of a period counts, because a busy machine delays many others. */
  private void followRate(Probe probe, long rtt, long now) {
    long carried = (long) ((double) probe.bytes() * targetRtt() / (now - probe.since() + 1)) + STEP;
    if (phase != Phase.FILLING && rtt <= targetRtt()) {
      sizedAt = now;
      return;
    }
    best = Math.max(best, carried);
    hadRoom |= rtt <= targetRtt() * 3 / 4;
    sendsPairs = rtt < NEGLIGIBLE_TRIP * baseRtt;
    if (carried >= size) {
      resize(carried, 0, now);
    } else if (now - sizedAt > PERIOD + targetRtt()) {
      if (!hadRoom && phase == Phase.FILLING && best < size / 2) {
        drain(now); // the link has become either thinner or longer
      }
      resize(best, hadRoom ? Math.min(size, initial) : 0, now);
    }
  }

  private void resize(long carried, long atLeast, long now) {
    measured = carried;
    size = Math.max(min, Math.min(max, Math.max(carried, atLeast)));
    sizedAt = now;
    best = 0;
    hadRoom = false;
  }

  private void enter(Phase next, long now) {
    phaseAt = next == phase ? phaseAt : now;
    phase = next;
  }
}
