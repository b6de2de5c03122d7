package io.natrium.kernel.plugin.pause;

import io.natrium.kernel.interest.MeteredSink;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Map;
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

  /** By subject, the subscriptions that the stream of a slot without a sink still has. */
  private volatile Map<String, Slot> heirs = Map.of();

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

  /** The plugin's sink for a message that has matched this slot, null if none wants it. */
  @Nullable MeteredSink sinkFor(Message message) {
    MeteredSink own = sink;
    if (own != null) {
      return own;
    }
    for (Map.Entry<String, Slot> heir : heirs.entrySet()) {
      if (Subjects.covers(heir.getKey(), message.subject())) {
        return heir.getValue().sink;
      }
    }
    return null;
  }

  /**
   * Gives up the sink of a former start. The router passes a message to only one subscription of a
   * stream, so this slot may get some that the stream still wants under another subject.
   */
  void abandon(Map<String, Slot> othersOfStream) {
    heirs = othersOfStream;
    sink = null;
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
        passLate(message);
      } else {
        next.pass(message);
      }
    }
  }

  private void passLate(Message message) {
    MeteredSink heir = sinkFor(message);
    if (heir == null) {
      held.refuseLate(this, message);
    } else {
      heir.onMessage(message);
      heir.onBatchEnd();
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
