package io.natrium.jetstream.consumer.running;

import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Progress;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The consumers that are found in a log, until its streams are complete and take them. Owned by the
 * thread of the log.
 */
public final class RecoveredConsumers {

  /** A consumer, and the number of the last record that is part of it. */
  private static final class Found {

    private final ConsumerRecord consumer;
    private final long configBytes;
    private long number;

    private Found(Record record) {
      consumer = ConsumerRecord.read(record);
      configBytes = ScheduledConsumer.weight(ConsumerRecord.json(record));
      number = record.sequence();
    }
  }

  private final Map<Long, Map<String, Found>> streams = new HashMap<>();
  private long written;
  private int count;
  private long memory;

  /** Number of the last record. */
  public long written() {
    return written;
  }

  /** Takes a record of a consumer. */
  public void take(Record record) {
    written = Math.max(written, record.sequence());
    Map<String, Found> consumers =
        streams.computeIfAbsent(record.stream(), number -> new TreeMap<>());
    Message message = record.message();
    String name = message.subject();
    Found known = consumers.get(name);
    if (known != null && record.sequence() <= known.number) {
      return; // a record with all of the consumer was written after it
    }
    memory -= memory(known);
    switch (record.type()) {
      case CONSUMER -> consumers.put(name, new Found(record));
      case CONSUMER_DELETED -> consumers.remove(name);
      case CONSUMER_PROGRESS -> {
        if (known != null) {
          Packed steps =
              new Packed(message.buffer(), message.payloadOffset(), message.payloadLength());
          Progress.play(steps, known.consumer.state());
          if (message.headerLength() > 0) {
            known
                .consumer
                .state()
                .pulls()
                .play(new Packed(message.buffer(), message.headerOffset(), message.headerLength()));
          }
          known.number = record.sequence();
          known.consumer.state().recorded(record.time());
          // A leader counts this ring only as a copy of its own, which it may have given back.
          known.consumer.state().pending().shrink();
        }
      }
      default -> throw new IllegalArgumentException("no record of a consumer: " + record.type());
    }
    Found now = consumers.get(name);
    count += weight(now) - weight(known);
    memory += memory(now);
  }

  private static long memory(@Nullable Found found) {
    if (found == null) {
      return 0;
    }
    ConsumerState state = found.consumer.state();
    return found.configBytes + state.memory() + state.pulls().memory();
  }

  /** Bytes of heap of the consumers that the records have left. */
  public long memory() {
    return memory;
  }

  /** Direct consumers do not count, as on the leader. */
  private static int weight(@Nullable Found found) {
    return found == null || found.consumer.config().direct() ? 0 : 1;
  }

  /** How many consumers the records have left. */
  public int count() {
    return count;
  }

  /** Why each consumer of a stream is unsupported, empty if it is not; by name. */
  public Map<String, String> reasons(long stream) {
    Map<String, String> reasons = new TreeMap<>();
    streams
        .getOrDefault(stream, Map.of())
        .forEach((name, each) -> reasons.put(name, each.consumer.stored().reason()));
    return reasons;
  }

  /** Names a consumer that takes its stream offline, in the words of nats-server; else empty. */
  public String obstacle(long stream) {
    for (Found each : streams.getOrDefault(stream, Map.of()).values()) {
      if (each.consumer.stored().unsupported() != null) {
        return "stopped - unsupported consumer " + Quoted.of(each.consumer.name());
      }
    }
    return "";
  }

  public List<String> pushConsumers(long stream) {
    return streams.getOrDefault(stream, Map.of()).values().stream()
        .map(each -> each.consumer)
        .filter(consumer -> !consumer.config().deliverSubject().isEmpty())
        .map(ConsumerRecord::name)
        .toList();
  }

  /** Takes the consumers of one stream out. */
  public RecoveredConsumers split(long stream) {
    RecoveredConsumers part = new RecoveredConsumers();
    write(stream, part::take);
    forget(stream);
    return part;
  }

  /** Passes a record with all of each consumer, under the number of its last record. */
  public void write(java.util.function.Consumer<Record> to) {
    streams.keySet().forEach(stream -> write(stream, to));
  }

  private void write(long stream, java.util.function.Consumer<Record> to) {
    for (Found each : streams.getOrDefault(stream, Map.of()).values()) {
      ConsumerRecord consumer = each.consumer;
      Packed payload = new Packed();
      consumer.write(payload);
      Record record =
          new Record().set(RecordType.CONSUMER, stream, each.number, consumer.state().recorded());
      to.accept(ConsumerRecord.fill(record, consumer.name(), payload));
    }
  }

  /** Forgets the consumers of a stream that was deleted. */
  public void forget(long stream) {
    streams.remove(stream);
  }

  /** Adds a record with all of every consumer for a checkpoint. */
  public void checkpoint(ConsumerLog log) {
    log.begin(written);
    streams.forEach(
        (stream, consumers) ->
            consumers.values().forEach(each -> log.write(stream, each.consumer)));
    written = log.written();
  }

  /** Gives a stream its consumers. */
  public void give(StreamConsumers stream, long now) {
    Map<String, Found> consumers = streams.remove(stream.host().number());
    if (consumers != null) {
      consumers.values().forEach(each -> stream.restore(each.consumer, now));
    }
    stream.retention().sweep();
  }
}
