package io.natrium.jetstream.consumer.running;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.delay.GaugedStream;
import io.natrium.jetstream.consumer.delivery.ConsumerContext;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.state.ConfigTemplate;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A stream as its running consumers need it: where they get turns, and where they are stored.
 * Owner: the shard.
 */
public final class ConsumerHost implements GaugedStream {

  private final long number;
  private final ConsumerContext context;
  private final ConsumerSchedule schedule;
  private final @Nullable QueueTrimmer queues;
  private final ConfigTemplate.Recent templates = new ConfigTemplate.Recent();
  private StreamConfig config;
  private ConsumerLog log;
  private long latest;
  private boolean isReplicated;
  private final AtomicInteger count = new AtomicInteger();
  private @Nullable Runnable onDurableChange;

  private LongSupplier historyEnd = () -> 0;

  public ConsumerHost(
      StreamConfig config,
      long number,
      ConsumerContext context,
      ConsumerSchedule schedule,
      ConsumerLog log) {
    this.config = config;
    this.number = number;
    this.context = context;
    this.schedule = schedule;
    this.log = log;
    queues = config.name().equals(MqttQueues.STREAM) ? new QueueTrimmer(context, schedule) : null;
    if (queues != null) {
      queues.configure(MqttQueues.of(config));
    }
  }

  /** Null unless this is the stream of MQTT. */
  @Nullable QueueTrimmer queues() {
    return queues;
  }

  /** Whether a consumer is one of the {@link MqttQueues}. */
  public boolean isQueue(ConsumerConfig consumer) {
    return queues != null && MqttQueues.includes(consumer);
  }

  ConfigTemplate.Recent templates() {
    return templates;
  }

  public ConsumerContext context() {
    return context;
  }

  void configure(StreamConfig changed) {
    config = changed;
  }

  /** Something happens now. */
  public void touch(long now) {
    latest = now;
  }

  /** Configuration of the stream. */
  @Override
  public StreamConfig config() {
    return config;
  }

  /** Name of the stream. */
  public String name() {
    return config.name();
  }

  /** Number of the stream in the log. */
  public long number() {
    return number;
  }

  /** When something happened last. */
  long latest() {
    return latest;
  }

  /** Whether the log has the consumers. */
  public boolean isStored() {
    return config.storage() == Storage.FILE;
  }

  /** Whether the group of the stream has the consumers, whatever their storage is. */
  public boolean isReplicated() {
    return isReplicated;
  }

  /** Writes to a log of the stream's group from now on. */
  public void replicate(ConsumerLog ofGroup) {
    log = ofGroup;
    isReplicated = true;
  }

  public ConsumerSchedule schedule() {
    return schedule;
  }

  /** How many consumers there are but the direct ones. Thread: any; a snapshot. */
  @Override
  public int count() {
    return count.get();
  }

  /** Counts a consumer that comes (1) or goes (-1). */
  void count(ConsumerConfig consumer, int delta) {
    count.addAndGet(consumer.direct() ? 0 : delta);
  }

  /** Something may have happened to a consumer. */
  public void onChanged(ScheduledConsumer consumer, long now) {
    latest = now;
    log.onChanged(consumer, now);
  }

  /** Writes down what happens to the consumers. */
  public ConsumerLog log() {
    return log;
  }

  /** The messages of the stream. */
  @Override
  public StoredMessages messages() {
    return context.messages();
  }

  /** Sends an empty answer, where need be once all is stored that has happened until now. */
  void confirm(byte[] reply, boolean stored) {
    if (stored) {
      log.whenStored(
          problem -> {
            if (problem == null) {
              Status.confirm(context.outlet(), reply);
            } else {
              Status.send(context.outlet(), reply, Status.NOT_CONFIRMED);
            }
          });
    } else {
      Status.confirm(context.outlet(), reply);
    }
  }

  /** Whether a consumer is in the log. */
  boolean stores(ConsumerConfig consumer) {
    boolean isClusteredDurable = onDurableChange != null && !consumer.durableName().isEmpty();
    boolean outlivesRestart = !consumer.memStorage() || isClusteredDurable;
    return (isReplicated || (isStored() && outlivesRestart)) && !consumer.direct();
  }

  /** Sets who is told when a durable consumer comes, changes or goes. Only a cluster sets one. */
  public void onDurableChange(Runnable listener) {
    onDurableChange = listener;
  }

  /** A consumer comes, changes or goes. */
  void onDefinitionChanged(ConsumerConfig consumer) {
    if (onDurableChange != null && !consumer.durableName().isEmpty()) {
      onDurableChange.run();
    }
  }

  public void historyEnd(LongSupplier ofStream) {
    historyEnd = ofStream;
  }

  /** See {@link io.natrium.jetstream.stream.HostedStream#historyEnd}. */
  public long historyEnd() {
    return historyEnd.getAsLong();
  }
}
