package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StoredConfig;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The durable consumers of a stream without their cursors. Owner: the stream's thread. */
record DurableDefinitions(StreamConsumers consumers) {
  List<DurableConsumer> list() {
    // A stream that waits for its consumers must not be taken for one that has none.
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(consumers.config().isRestoring());
    return consumers.all().stream()
        .filter(each -> !each.config().durableName().isEmpty())
        .map(
            each ->
                new DurableConsumer(
                    each.name(), each.consumer().created(), new String(each.json(), UTF_8)))
        .toList();
  }

  /**
   * Adds those that are missing. They start at the first message whatever their deliver policy is,
   * because that spoke of sequences that are gone.
   */
  void recreate(List<DurableConsumer> durables, long now) {
    Set<String> present =
        consumers.all().stream().map(ScheduledConsumer::name).collect(Collectors.toSet());
    for (DurableConsumer each : durables) {
      if (!present.contains(each.name())) {
        StoredConfig<ConsumerConfig> stored = StoredConfig.ofConsumer(each.config());
        ErrorCode.CONSUMER_OFFLINE_REASON.when(stored.unsupported() != null, stored.reason());
        ConsumerConfig config = ConsumerRules.scaled(stored.known(), consumers.config());
        Start start = new Start(consumers.messages().firstSequence(), 0);
        ConsumerState state = new ConsumerState(config.ackPolicy(), start);
        consumers
            .log()
            .writeAll(consumers.add(each.name(), config, each.created(), state, now), now);
      }
    }
  }
}
