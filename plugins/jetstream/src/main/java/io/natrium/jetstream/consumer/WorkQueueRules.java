package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.spi.subject.Subjects;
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
    if (wanted.ackPolicy() != AckPolicy.EXPLICIT && wanted.ackPolicy() != AckPolicy.FLOW_CONTROL) {
      throw ErrorCode.WORKQUEUE_REQUIRES_EXPLICIT_ACK.exception();
    }
    if (wanted.deliverPolicy() != DeliverPolicy.ALL) {
      throw ErrorCode.WORKQUEUE_CONSUMER_NOT_DELIVER_ALL.exception();
    }
    List<String> filters = StreamConsumers.filters(wanted);
    if (consumers.all().stream().anyMatch(ScheduledConsumer::isLimited)) {
      if (filters.isEmpty()) {
        throw ErrorCode.WORKQUEUE_MULTIPLE_UNFILTERED.exception();
      }
      if (!isUnique(name, filters)) {
        throw ErrorCode.WORKQUEUE_CONSUMER_NOT_UNIQUE.exception();
      }
    }
  }

  /** Whether no other consumer may get a message that matches a filter. */
  boolean isUnique(String name, List<String> filters) {
    return consumers.all().stream()
        .filter(each -> each.isLimited() && !each.name().equals(name))
        .map(each -> StreamConsumers.filters(each.config()))
        .noneMatch(others -> overlap(filters, others));
  }

  private static boolean overlap(List<String> some, List<String> others) {
    return some.isEmpty()
        || others.isEmpty()
        || some.stream()
            .anyMatch(
                one ->
                    others.stream()
                        .anyMatch(
                            other -> Subjects.overlap(one.getBytes(UTF_8), other.getBytes(UTF_8))));
  }
}
