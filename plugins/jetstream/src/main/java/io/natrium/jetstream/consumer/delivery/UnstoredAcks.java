package io.natrium.jetstream.consumer.delivery;

import io.natrium.jetstream.consumer.state.Commits;
import io.natrium.jetstream.messages.SequenceQueue;
import java.io.IOException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of settled messages whose steps are not stored yet. They keep their keys blocked: after
 * a crash such a message comes again, and must not come behind its successor. The log is hurried
 * only when a message waits, so a consumer with many keys rarely causes an fsync. Owned by the
 * consumer.
 */
final class UnstoredAcks {

  private static final long NEVER = Long.MAX_VALUE;

  /** The log stores steps within this time anyway. */
  private static final long DELAY = 100_000_000;

  /** For so long a message may wait while the consumer has others to deliver. */
  private static final long BUSY_DELAY = 20_000_000;

  private static final long RETRY = 1_000_000_000;

  /** Bounds the nodes that a fast consumer keeps. */
  private static final int MAX_UNASKED = 8192;

  /** The same while a message waits: each node blocks a key, so ever more would wait. */
  private static final int MAX_UNASKED_IF_AWAITED = 2048;

  private final Commits log;
  private final IntConsumer free;
  private final Runnable wake;
  private final Commits.Waiter waiter = this::done;
  private final SequenceQueue nodes = new SequenceQueue();

  /** How many of the first nodes the log was asked about, and how many a message waits for. */
  private int asked;

  private int awaited;
  private boolean isAsking;
  private boolean hasBegun;
  private boolean isFailing;
  private boolean isUrgent;
  private long due;

  /** Makes the queue, which passes each node to {@code free} once its step is stored. */
  UnstoredAcks(Commits log, IntConsumer free, Runnable wake) {
    this.log = log;
    this.free = free;
    this.wake = wake;
  }

  /** Whether the steps from before this queue are stored. Their keys are not known. */
  boolean hasBegun() {
    return hasBegun;
  }

  void add(int node) {
    nodes.add(node);
  }

  /** A message waits for one of the nodes. */
  void await() {
    awaited = nodes.size();
  }

  /** The consumer has nothing else to deliver. Returns whether the log will soon free a message. */
  boolean hurry() {
    isUrgent = awaited > 0 && !isFailing;
    return isUrgent;
  }

  /** Whether the log has rejected the last attempt. */
  boolean isFailing() {
    return isFailing;
  }

  long memory() {
    return 2L * Long.BYTES * nodes.size();
  }

  /** Asks the log if it is time. */
  void ask(long now) {
    if (isAsking || nodes.isEmpty() && hasBegun) {
      return;
    }
    if (due == NEVER) {
      due = now + (isFailing ? RETRY : DELAY);
    }
    if (awaited > 0 && !isFailing) {
      due = Math.min(due, now + BUSY_DELAY);
    }
    int max = awaited > 0 ? MAX_UNASKED_IF_AWAITED : MAX_UNASKED;
    if (now >= due || !isFailing && (isUrgent || nodes.size() >= max)) {
      due = NEVER;
      isAsking = true;
      asked = nodes.size();
      log.whenStored(waiter);
    }
  }

  /** When {@link #ask} has something to do. */
  long due() {
    return due;
  }

  private void done(@Nullable IOException problem) {
    isAsking = false;
    isUrgent = false;
    isFailing = problem != null;
    if (!isFailing) {
      hasBegun = true;
      awaited = Math.max(0, awaited - asked);
      for (; asked > 0; asked--) {
        free.accept((int) nodes.first());
        nodes.removeFirst();
      }
    }
    wake.run();
  }
}
