package io.natrium.kernel.session;

import io.natrium.kernel.interest.SubjectWatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells one listener on its executor whether anybody is subscribed to a subject. What changes back
 * before the listener gets to it is not told. Thread: any; the lock covers the fields only.
 */
public final class InterestWatch extends SubjectWatch {

  private static final Logger LOG = LoggerFactory.getLogger(InterestWatch.class);

  private final Executor executor;
  private final Consumer<Boolean> listener;
  private boolean subscribed;
  private Boolean told; // null before the first time
  private boolean scheduled;
  private volatile boolean closed;

  /**
   * Makes a watch, which begins with {@link #tell}.
   *
   * @param queue the queue group whose members count, null for every subscription
   */
  public InterestWatch(
      byte[] subject, byte[] queue, Executor executor, Consumer<Boolean> listener) {
    super(subject, queue);
    this.executor = executor;
    this.listener = listener;
  }

  @Override
  protected void changed(boolean now) {
    synchronized (this) {
      subscribed = now;
    }
    tell();
  }

  /** Has the listener told what it does not know yet. */
  public void tell() {
    synchronized (this) {
      if (scheduled || closed) {
        return;
      }
      scheduled = true;
    }
    try {
      executor.execute(this::tellNow);
    } catch (RejectedExecutionException ended) {
      closed = true;
      LOG.debug("The executor of a listener for interest has ended", ended);
    }
  }

  private void tellNow() {
    boolean now;
    synchronized (this) {
      scheduled = false;
      now = subscribed;
      if (closed || (told != null && told == now)) {
        return;
      }
      told = now;
    }
    listener.accept(now);
  }

  public void close() {
    closed = true;
  }
}
