package io.natrium.kernel.plugin.pause;

import io.natrium.kernel.interest.MeteredSink;
import io.natrium.spi.session.Message;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The sink that the router has for a lasting subscription, in front of that of the plugin. The
 * router keeps its entry through a reload, so no message finds two subscriptions or none. Thread:
 * any.
 */
final class Slot implements MeteredSink {
  private static final long NOT_ENTERED = Long.MIN_VALUE;

  private final HeldMessages held;
  private final String account;
  private final boolean isQueue;
  private final AtomicInteger callers = new AtomicInteger();

  /** Null if no start of the plugin has wanted the subscription. */
  private volatile @Nullable MeteredSink sink;

  Slot(HeldMessages held, String account, boolean isQueue) {
    this.held = held;
    this.account = account;
    this.isQueue = isQueue;
  }

  String account() {
    return account;
  }

  boolean isQueue() {
    return isQueue;
  }

  @Nullable MeteredSink sink() {
    return sink;
  }

  void sink(@Nullable MeteredSink next) {
    sink = next;
  }

  /** Whether a thread that has not seen the pause may still be passing messages to the plugin. */
  boolean hasCallers() {
    return callers.get() > 0;
  }

  @Override
  public long enter() {
    callers.incrementAndGet();
    MeteredSink next = sink;
    if (next == null || held.isOn()) {
      callers.decrementAndGet();
      return NOT_ENTERED;
    }
    return next.enter();
  }

  @Override
  public void pass(Message message) {
    if (!held.isOn() || !held.add(this, message)) {
      MeteredSink next = sink;
      if (next == null) {
        held.refuseLate(this, message);
      } else {
        next.pass(message);
      }
    }
  }

  @Override
  public void leave(long entered) {
    if (entered != NOT_ENTERED) {
      MeteredSink next = sink;
      if (next != null) {
        next.leave(entered);
      }
      callers.decrementAndGet();
    }
  }

  @Override
  public boolean onBatchEnd() {
    MeteredSink next = sink;
    return (next == null || next.onBatchEnd()) && !held.isReplaying();
  }

  @Override
  public boolean awaitRoom(Runnable resume) {
    MeteredSink next = sink;
    return held.awaitReplay(resume) || (next != null && next.awaitRoom(resume));
  }

  @Override
  public String stream() {
    MeteredSink next = sink;
    return next == null ? "" : next.stream();
  }
}
