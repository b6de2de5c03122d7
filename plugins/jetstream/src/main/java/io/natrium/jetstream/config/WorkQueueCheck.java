package io.natrium.jetstream.config;

import java.util.List;

/** In a work queue each message belongs to one consumer. Thread: any. */
public final class WorkQueueCheck {

  private WorkQueueCheck() {}

  /** Rejects a new consumer that a work queue cannot have beside the others. */
  public static void admit(ConsumerConfig wanted, List<ConsumerConfig> others) {
    ErrorCode.WORKQUEUE_REQUIRES_EXPLICIT_ACK.when(
        wanted.ackPolicy() != AckPolicy.EXPLICIT && wanted.ackPolicy() != AckPolicy.FLOW_CONTROL);
    ErrorCode.WORKQUEUE_CONSUMER_NOT_DELIVER_ALL.when(wanted.deliverPolicy() != DeliverPolicy.ALL);
    List<String> filters = wanted.filters();
    ErrorCode.WORKQUEUE_MULTIPLE_UNFILTERED.when(filters.isEmpty() && !others.isEmpty());
    ErrorCode.WORKQUEUE_CONSUMER_NOT_UNIQUE.when(!isUnique(filters, others));
  }

  /** Whether none of the others may get a message that matches a filter. */
  public static boolean isUnique(List<String> filters, List<ConsumerConfig> others) {
    if (filters.isEmpty() || others.stream().anyMatch(other -> other.filters().isEmpty())) {
      return others.isEmpty();
    }
    return !Overlaps.between(
        filters, others.stream().flatMap(other -> other.filters().stream()).toList());
  }
}
