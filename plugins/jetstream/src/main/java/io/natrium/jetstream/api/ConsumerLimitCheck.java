package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerLimits;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Rejects new {@code consumer_limits} that an existing consumer exceeds. Thread: any. */
final class ConsumerLimitCheck {

  private ConsumerLimitCheck() {}

  /** Whether an update sets a limit to another value. A copy gets its changed consumers later. */
  static boolean isNeeded(StreamConfig stream, ConsumerLimits wanted) {
    if (stream.isStandby()) {
      return false;
    }
    ConsumerLimits old = stream.consumerLimits();
    return wanted.maxAckPending() > 0 && wanted.maxAckPending() != old.maxAckPending()
        || hasThreshold(wanted) && !wanted.inactiveThreshold().equals(old.inactiveThreshold());
  }

  /** Fails with the names of the consumers that exceed the limits. Run it where they run. */
  static CompletionStage<Void> run(
      AccountConsumers consumers, String stream, ConsumerLimits limits) {
    return consumers
        .list(stream)
        .thenAccept(
            all -> {
              List<String> over =
                  all.stream()
                      .filter(each -> exceeds(each.config(), limits))
                      .map(ConsumerInfo::name)
                      .toList();
              ErrorCode.STREAM_UPDATE_FAILED.when(
                  !over.isEmpty(),
                  "change to limits violates consumers: " + String.join(", ", over));
            });
  }

  private static boolean exceeds(ConsumerConfig consumer, ConsumerLimits limits) {
    return limits.maxAckPending() > 0 && consumer.maxAckPending() > limits.maxAckPending()
        || hasThreshold(limits)
            && consumer.inactiveThreshold().compareTo(limits.inactiveThreshold()) > 0;
  }

  private static boolean hasThreshold(ConsumerLimits limits) {
    return !limits.inactiveThreshold().isZero() && !limits.inactiveThreshold().isNegative();
  }
}
