package io.natrium.kernel.session;

import io.natrium.kernel.outbound.Backlog;
import java.time.Duration;

/** Pauses a client's reads for verdicts and slow receivers. Owned by the connection's loop. */
public final class ReadPauses {

  private static final Duration LONGEST_WAIT = Duration.ofMillis(5);

  private final Session session;
  private int pauses;
  private int waits;
  private int waiting;
  private long resumedAt = System.nanoTime() - Long.MAX_VALUE / 4; // never
  private volatile long stalls;

  ReadPauses(Session session) {
    this.session = session;
  }

  /** Stops reading until {@link #resume} was called as often. */
  void pause() {
    if (pauses++ == 0) {
      session.channel().pauseReads();
    }
  }

  void resume() {
    if (--pauses == 0 && !session.isClosing()) {
      resumedAt = System.nanoTime();
      session.channel().resumeReads();
    }
  }

  boolean isPaused() {
    return pauses > 0;
  }

  /** How long the peer has been read without a pause; zero during one. */
  public Duration sincePause() {
    return isPaused() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - resumedAt);
  }

  /** Pauses until the receiver has caught up, for some milliseconds at most. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer, the loop
  void waitFor(Backlog receiver) {
    if (waiting != 0) {
      return;
    }
    int wait = ++waits;
    Runnable resume = () -> session.inLoop(() -> waitOver(wait));
    if (!receiver.await(resume)) {
      return;
    }
    waiting = wait;
    if (receiver.stalled()) {
      stalls++;
      FlightEvents.stall(session.id());
    }
    pause();
    session.schedule(
        LONGEST_WAIT,
        () -> {
          receiver.forget(resume);
          waitOver(wait);
        });
  }

  private void waitOver(int wait) {
    if (waiting == wait) {
      waiting = 0;
      resume();
    }
  }

  /** How often a receiver was close to its limit. Thread: any. */
  long stalls() {
    return stalls;
  }
}
