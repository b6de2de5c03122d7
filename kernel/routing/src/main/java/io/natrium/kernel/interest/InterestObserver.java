package io.natrium.kernel.interest;

/** Observes the subscriptions of one account. Thread: any, under the lock of the index. */
@FunctionalInterface
public interface InterestObserver {

  /** A subscription began, ended or changed by so many members. Must not block. */
  void changed(SubscriptionEntry entry, int members);
}
