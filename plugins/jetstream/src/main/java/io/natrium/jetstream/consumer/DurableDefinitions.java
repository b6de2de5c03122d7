package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Start;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The durable consumers of a stream without their cursors. Owner: the stream's thread. */
record DurableDefinitions(StreamConsumers consumers) {
  private static final Logger LOG = LoggerFactory.getLogger(DurableDefinitions.class);

  List<DurableConsumer> list() {
    // A stream that waits for its consumers must not be taken for one that has none.
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(consumers.host().config().isRestoring());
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
        ConsumerConfig config = config(each);
        Start start = new Start(consumers.host().messages().firstSequence(), 0);
        ConsumerState state = new ConsumerState(config.ackPolicy(), start);
        boolean isOrdered = StoredConfig.isOrdered(config, each.config());
        consumers
            .host()
            .log()
            .writeAll(
                consumers.add(each.name(), config, isOrdered, each.created(), state, now), now);
      }
    }
  }

  private ConsumerConfig config(DurableConsumer durable) {
    StoredConfig<ConsumerConfig> stored = StoredConfig.ofConsumer(durable.config());
    ErrorCode.CONSUMER_OFFLINE_REASON.when(stored.unsupported() != null, stored.reason());
    return ConsumerRules.scaled(stored.known(), consumers.host().config());
  }

  /** Does a slice of the lookups that {@link #rollForward} needs. */
  Lookup findStarts(
      Map<String, DurableConsumer> former,
      Map<String, DurableConsumer> current,
      StartSearches starts,
      Waiter waiter) {
    for (DurableConsumer each : current.values()) {
      if (!each.equals(former.get(each.name()))) {
        StoredConfig<ConsumerConfig> stored = StoredConfig.ofConsumer(each.config());
        if (stored.unsupported() == null
            && starts.find(stored.known(), consumers.host().messages(), waiter) == Lookup.PENDING) {
          return Lookup.PENDING;
        }
      }
    }
    return Lookup.FOUND;
  }

  /** See {@link AccountConsumers#rollForward}. */
  List<String> rollForward(
      Map<String, DurableConsumer> former,
      Map<String, DurableConsumer> current,
      StartSearches starts,
      long now) {
    Map<String, DurableConsumer> here =
        list().stream().collect(Collectors.toMap(DurableConsumer::name, each -> each));
    // A work queue must give up subjects first. An interest stream must not lose interest first.
    boolean isInterest = consumers.host().config().retention() == Retention.INTEREST;
    Comparator<String> deletionsFirst =
        Comparator.comparing(
            name -> !current.containsKey(name) ? 0 : here.containsKey(name) ? 1 : 2);
    List<String> outdated =
        Stream.concat(former.keySet().stream(), current.keySet().stream())
            .distinct()
            .filter(name -> !Objects.equals(former.get(name), current.get(name)))
            .filter(name -> Objects.equals(former.get(name), here.get(name)))
            .sorted(isInterest ? deletionsFirst.reversed() : deletionsFirst)
            .toList();
    List<String> changed = new ArrayList<>();
    for (String name : outdated) {
      try {
        replace(here.get(name), current.get(name), starts, now);
        changed.add(name);
      } catch (ApiException e) {
        LOG.warn(
            "{} > {}: cannot repeat its last change: {}",
            consumers.host().name(),
            name,
            e.getMessage());
      }
    }
    return changed;
  }

  /** Either may be null. */
  private void replace(
      DurableConsumer here, DurableConsumer wanted, StartSearches starts, long now) {
    ConsumerConfig config = wanted == null ? null : config(wanted);
    if (here != null && (wanted == null || wanted.created() != here.created())) {
      consumers.delete(here.name(), now);
    }
    if (config != null) {
      new ConsumerAdmin(consumers).create(config, AccountConsumers.Action.ANY, 0, starts, now);
      if (!config.pauseUntil().equals(consumers.existing(wanted.name()).config().pauseUntil())) {
        new ConsumerAdmin(consumers).pause(wanted.name(), config.pauseUntil(), now);
      }
    }
  }
}
