package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.Registration;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.transport.IoLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Asks the other server regularly whether it is there, also while it sends, because the answers
 * measure the round trip. Owned by the connection's loop; the round trip may be read by any thread.
 */
final class LinkPings {

  private static final byte[] PING = "PING\r\n".getBytes(US_ASCII);
  private static final long FIRST_MILLIS = 1_000;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long LONG_PAUSE = 10 * SECOND;
  private static final long NO_BACKLOG = Long.MAX_VALUE;

  /** Input of this size gets a sign of life, at most once a second. */
  private static final int BULK = 8 << 10;

  private final IoLoop loop;
  private final LinkPort link;
  private final LinkOutbound outbound;
  private final Duration interval;
  private final int most;
  private final Runnable stale;
  private Registration timer = () -> {};
  private int unanswered;
  private int silent;
  private long sentAt;
  private long input;
  private long bulkAt;
  private long takenAtBulk;

  /** What the transport had taken at the last look, if there was a backlog. */
  private long takenOfBacklog = NO_BACKLOG;

  private volatile long roundTrip;

  /**
   * Makes pings that have not begun.
   *
   * @param most how many may go out while nothing comes in
   * @param stale called when there are more
   */
  LinkPings(
      IoLoop loop,
      LinkPort link,
      LinkOutbound outbound,
      Duration interval,
      int most,
      Runnable stale) {
    this.loop = loop;
    this.link = link;
    this.outbound = outbound;
    this.interval = interval;
    this.most = most;
    this.stale = stale;
  }

  /** Sends the first ping now, and one more soon. */
  void begin() {
    silent++;
    send();
    timer =
        loop.schedule(
            this::again, Math.min(FIRST_MILLIS, interval.toMillis()), TimeUnit.MILLISECONDS);
  }

  private void next() {
    if (link.sincePause().compareTo(interval) < 0) {
      silent = 0; // what the other server has sent waits in the socket
    }
    if (hasBacklogAdvanced()) {
      silent = 0; // the other server reads, and has yet to come to the pings
    }
    if (silent >= most) {
      stale.run();
      return;
    }
    again();
  }

  /** Without a backlog, a write proves nothing: the socket of a dead peer takes bytes too. */
  private boolean hasBacklogAdvanced() {
    long before = takenOfBacklog;
    takenOfBacklog = outbound.pending() > 0 ? outbound.taken() : NO_BACKLOG;
    return takenOfBacklog != NO_BACKLOG && takenOfBacklog > before;
  }

  private void again() {
    silent++;
    send();
    timer = loop.schedule(this::next, pauseNanos(), TimeUnit.NANOSECONDS);
  }

  /** A long pause ends at a whole second, so that the links of a pool wake an idle server once. */
  private long pauseNanos() {
    long pause = interval.toNanos();
    return pause < LONG_PAUSE ? pause : pause - Math.floorMod(System.nanoTime() + pause, SECOND);
  }

  private void send() {
    if (unanswered == 0) {
      sentAt = System.nanoTime();
    }
    unanswered++;
    link.wire().write(PING, 0, PING.length);
    link.wire().flush();
  }

  /** Any input is a sign of life: on a slow line, pings and answers wait behind the messages. */
  void heard(int bytes, long now) {
    silent = 0;
    input += bytes;
    if (input >= BULK) {
      input = 0;
      showLife(now);
    }
  }

  /**
   * The pings of a server that sends much wait in buffers that it cannot see into, perhaps for
   * longer than it allows. So it must hear something else meanwhile.
   */
  private void showLife(long now) {
    if (Math.abs(now - bulkAt) >= SECOND) {
      if (outbound.taken() == takenAtBulk && outbound.pending() == 0) {
        send();
      }
      bulkAt = now;
      takenAtBulk = outbound.taken();
    }
  }

  void answered() {
    if (unanswered > 0) {
      unanswered = 0;
      roundTrip = Math.max(1, System.nanoTime() - sentAt);
    }
  }

  /** Nanoseconds, 0 before the first answer. Thread: any. */
  long roundTrip() {
    return roundTrip;
  }

  void stop() {
    timer.close();
  }
}
