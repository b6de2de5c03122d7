package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The consumers of a stream by their number of replicas. Owner: the stream's thread. */
record ConsumerTiers(StreamConsumers consumers) {
  private int replicas(ConsumerConfig config) {
    return ConsumerRules.replicas(config, consumers.host().config());
  }

  /** How many there are of each number of replicas, without the direct ones. */
  Map<Integer, Integer> count() {
    Map<Integer, Integer> counts = new HashMap<>();
    for (ScheduledConsumer each : consumers.all()) {
      if (!each.config().direct()) {
        counts.merge(replicas(each.config()), 1, Integer::sum);
      }
    }
    return counts;
  }

  /** Rejects a new consumer whose tier has {@code max} already; 0 allows any number. */
  void requireRoom(ConsumerConfig wanted, int max) {
    if (max <= 0 || consumers.host().count() < max || !ConsumerRules.isLimited(wanted)) {
      return;
    }
    String name = wanted.durableName().isEmpty() ? wanted.name() : wanted.durableName();
    int inTier = 0;
    for (ScheduledConsumer each : consumers.all()) {
      if (each.name().equals(name)) {
        return;
      }
      if (ConsumerRules.isLimited(each.config()) && replicas(each.config()) == replicas(wanted)) {
        inTier++;
      }
    }
    ErrorCode.MAXIMUM_CONSUMERS_LIMIT.when(inTier >= max);
  }

  /** Updates each {@code num_replicas} that the scale or retention of the stream rules out. */
  void scale(long now) {
    for (ScheduledConsumer each : List.copyOf(consumers.all())) {
      ConsumerConfig scaled = ConsumerRules.scaled(each.config(), consumers.host().config());
      if (!scaled.equals(each.config())) {
        new ConsumerAdmin(consumers).change(each, scaled, AccountConsumers.Action.UPDATE, now);
      }
    }
  }
}
