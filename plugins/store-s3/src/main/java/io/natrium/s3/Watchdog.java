package io.natrium.s3;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;

/**
 * Ends an HTTP exchange that stalls or never finishes. The timeout of a socket is not enough: it
 * does not cover writes, and each byte that arrives restarts it. Thread: that of the exchange,
 * unless a method names another.
 */
final class Watchdog {
  static final String SILENT = "the server does not respond in time";
  static final String OVERDUE = "it took too long";
  static final String STOPPED = "the plugin has stopped";

  private final long start = System.nanoTime();
  private final long timeoutMillis;
  private final long limitMillis;
  private final Runnable abort;

  /** Milliseconds from the start. */
  private volatile long deadline;

  /** Why the exchange has to end; empty while it may go on. */
  private volatile String reason = "";

  Watchdog(long timeoutMillis, long limitMillis, Runnable abort) {
    this.timeoutMillis = timeoutMillis;
    this.limitMillis = limitMillis;
    this.abort = abort;
    deadline = timeoutMillis;
  }

  long elapsedMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
  }

  /** Notes progress of the request. The timeout starts once buffers have had time to drain. */
  void sent(long drainMillis) throws Refusal {
    deadline = elapsedMillis() + drainMillis + timeoutMillis;
    requireAlive();
  }

  /**
   * Notes progress of the response's body. From here on the socket detects silence, because an
   * abort would block the timer until the read returns.
   */
  void received() throws Refusal {
    deadline = Long.MAX_VALUE;
    requireAlive();
  }

  private void requireAlive() throws Refusal {
    if (elapsedMillis() > limitMillis) {
      reason = OVERDUE;
    }
    if (!reason.isEmpty()) {
      throw new Refusal(reason);
    }
  }

  /**
   * Aborts at each call once it is late, because that has no effect while connecting. Thread: the
   * timer.
   */
  void check() {
    if (elapsedMillis() > deadline) {
      reason = SILENT;
      abort.run();
    }
  }

  /** Thread: any. */
  void stop() {
    reason = STOPPED;
    abort.run();
  }

  /** An abort can make the JDK fail in any way, so its reason comes first. */
  IOException explain(Exception failure) {
    if (reason.isEmpty() && !(failure instanceof SocketTimeoutException)) {
      return failure instanceof IOException known ? known : new IOException(failure);
    }
    Refusal ended = new Refusal(reason.isEmpty() ? SILENT : reason);
    ended.initCause(failure);
    return ended;
  }

  /** Whether somebody may still wait for the result of another attempt. */
  static boolean allowsRetry(Throwable failure) {
    return failure instanceof IOException
        && !OVERDUE.equals(failure.getMessage())
        && !STOPPED.equals(failure.getMessage());
  }
}
