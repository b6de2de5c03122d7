package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.WorkQueueCheck;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import java.util.List;

/** In a work queue each message belongs to one consumer. Owned by the stream's thread. */
final class WorkQueueRules {

  private final StreamConsumers consumers;

  WorkQueueRules(StreamConsumers consumers) {
    this.consumers = consumers;
  }

  /** Rejects a new consumer that a work queue cannot have. */
  void check(String name, ConsumerConfig wanted) {
    if (consumers.host().config().retention() != Retention.WORKQUEUE
        || wanted.direct()
        || wanted.sourcing()) {
      return;
    }
    WorkQueueCheck.admit(wanted, others(name));
  }

  /** Whether no other consumer may get a message that matches a filter. */
  boolean isUnique(String name, List<String> filters) {
    return WorkQueueCheck.isUnique(filters, others(name));
  }

  private List<ConsumerConfig> others(String name) {
    return consumers.all().stream()
        .filter(each -> each.isLimited() && !each.name().equals(name))
        .map(ScheduledConsumer::config)
        .toList();
  }
}
