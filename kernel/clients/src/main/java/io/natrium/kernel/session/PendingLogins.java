package io.natrium.kernel.session;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients that have not authenticated yet. Everyone who reaches the port can be one, so there
 * is a limit: beyond it the server stops accepting for a while. Thread: any.
 */
public final class PendingLogins {

  /** At this number the server stops accepting. */
  public static final int MOST = 1024;

  private static final Logger LOG = LoggerFactory.getLogger(PendingLogins.class);

  /** What a burst may bring between the decision to pause and the pause. */
  private static final int SLACK = MOST / 4;

  private static final int RESUME_BELOW = MOST - MOST / 4;

  private final AtomicInteger count = new AtomicInteger();
  private volatile boolean full;
  private volatile Consumer<Boolean> observer = nothing -> {};

  /** Sets the callback for {@link #isFull}. */
  public void observe(Consumer<Boolean> newObserver) {
    observer = newObserver;
  }

  /** True if the server should accept no more. */
  public boolean isFull() {
    return full;
  }

  /** True if even those that were on their way already have to be refused. */
  public boolean isOverfull() {
    return count.get() >= MOST + SLACK;
  }

  void add(int clients) {
    count.addAndGet(clients);
    if (shouldBeFull() != full) {
      change();
    }
  }

  private boolean shouldBeFull() {
    return count.get() >= (full ? RESUME_BELOW : MOST);
  }

  private synchronized void change() {
    boolean now = shouldBeFull();
    if (now == full) {
      return;
    }
    full = now;
    if (now) {
      LOG.warn("{} connections wait to be let in; no more are accepted until fewer do", count);
    }
    observer.accept(now);
  }
}
