package io.natrium.kernel.interest;

import java.util.Arrays;

/**
 * Counts the subscriptions that get the messages on one literal subject. Guarded by the lock of the
 * index that it is {@linkplain SubscriptionIndex#watch added to}.
 */
public abstract class SubjectWatch {

  private final byte[] subject;
  private final byte[] queue;
  private int subscriptions;

  /**
   * Makes a watch; the arrays become its own.
   *
   * @param queue the queue group whose members count, null for every subscription
   */
  protected SubjectWatch(byte[] subject, byte[] queue) {
    this.subject = subject;
    this.queue = queue;
  }

  /** The first subscription began, or the last one ended; must not block. Thread: any. */
  protected abstract void changed(boolean subscribed);

  byte[] subject() {
    return subject;
  }

  void count(SubscriptionEntry entry, int change) {
    if (queue == null || Arrays.equals(queue, entry.queueBytes())) {
      boolean former = subscriptions > 0;
      subscriptions += change;
      if (former != subscriptions > 0) {
        changed(!former);
      }
    }
  }
}
