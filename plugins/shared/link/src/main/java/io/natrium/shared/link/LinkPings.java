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

  private final IoLoop loop;
  private final LinkPort link;
  private final Duration interval;
  private final int most;
  private final Runnable stale;
  private Registration timer = () -> {};
  private int unanswered;
  private int silent;
  private long sentAt;
  private volatile long roundTrip;

  /**
   * Makes pings that have not begun.
   *
   * @param most how many may go out while nothing comes in
   * @param stale called when there are more
   */
  LinkPings(IoLoop loop, LinkPort link, Duration interval, int most, Runnable stale) {
    this.loop = loop;
    this.link = link;
    this.interval = interval;
    this.most = most;
    this.stale = stale;
  }

  /** Sends the first ping now, and one more soon. */
  void begin() {
    send();
    timer =
        loop.schedule(
            this::again, Math.min(FIRST_MILLIS, interval.toMillis()), TimeUnit.MILLISECONDS);
  }

  private void next() {
    if (link.sincePause().compareTo(interval) < 0) {
      heard(); // what the other server has sent waits in the socket
    }
    if (silent >= most) {
      stale.run();
      return;
    }
    again();
  }

  private void again() {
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
    silent++;
    link.wire().write(PING, 0, PING.length);
    link.wire().flush();
  }

  /** Any input is a sign of life: on a slow line, pings and answers wait behind the messages. */
  void heard() {
    silent = 0;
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
