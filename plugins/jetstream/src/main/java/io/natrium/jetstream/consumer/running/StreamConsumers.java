package io.natrium.jetstream.consumer.running;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.delivery.ConsumerContext;
import io.natrium.jetstream.consumer.delivery.MqttFeed;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.filter.Member;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.ingest.ByteKey;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The running consumers of one stream, which follow its messages and its life cycle. {@code
 * ConsumerAdmin} checks the requests that change them. They change at once and write down how
 * afterwards, so that a delivery waits for no disk; whoever has to know that something is stored
 * waits for its record. Owned by the stream's thread.
 */
public final class StreamConsumers implements StreamListener {

  /** Steps for asking one consumer about a message. */
  private static final long PENDING_LOOKUP = 16;

  private final ConsumerHost host;
  private final ConsumerContext context;
  private final Runnable firstComes;
  private final StoredMessages messages;
  private final ConsumerIndex index;
  private final RetentionCheck retention;
  private final NavigableMap<String, ScheduledConsumer> consumers = new TreeMap<>();
  private final Map<ByteKey, ScheduledConsumer> byName = new HashMap<>();

  /** The state of the consumers that run, and of the next one. */
  private ConsumerLifecycle lifecycle;

  /** Both null unless the stream is a source of MQTT's, whose newest consumer has the feed. */
  private @Nullable MqttFeed feed;

  private @Nullable ScheduledConsumer feeding;

  /**
   * Begins without consumers.
   *
   * @param firstComes run when there is a consumer, however often
   */
  public StreamConsumers(
      ConsumerHost host, ConsumerIndex index, RetentionCheck retention, Runnable firstComes) {
    this.host = host;
    context = host.context();
    this.firstComes = firstComes;
    this.index = index;
    this.retention = retention;
    messages = context.messages();
    lifecycle = running();
  }

  public ConsumerHost host() {
    return host;
  }

  public ConsumerIndex index() {
    return index;
  }

  public RetentionCheck retention() {
    return retention;
  }

  /** All consumers, by name. */
  public Collection<ScheduledConsumer> all() {
    return consumers.values();
  }

  /** The consumers behind a name. */
  public Collection<ScheduledConsumer> after(String name) {
    return consumers.tailMap(name, false).values();
  }

  /** A consumer, null unless clients can reach one of that name. */
  @Nullable ScheduledConsumer find(ByteKey name) {
    ScheduledConsumer known = byName.get(name);
    return known != null && known.lifecycle().takesTraffic() ? known : null;
  }

  /** Takes a changed configuration of the stream. */
  public void configure(StreamConfig changed) {
    host.configure(changed);
    if (host.queues() != null && host.queues().configure(MqttQueues.of(changed))) {
      consumers.values().forEach(host.schedule()::wake);
    }
    retention.configure(Standby.retention(changed));
    if (lifecycle == ConsumerLifecycle.RESTORING) {
      become(running());
    }
    if (!consumers.isEmpty()) {
      firstComes.run(); // the account may have been missing
    }
  }

  /** The durable consumers of mirrors and sources are shown, since they keep messages (MIR-08). */
  private boolean isShown(ScheduledConsumer each) {
    return !each.config().direct();
  }

  /** Adds a consumer that goes on from a state. */
  public ScheduledConsumer add(
      String name,
      ConsumerConfig complete,
      boolean isOrdered,
      long created,
      ConsumerState state,
      long now) {
    FilterGroup group = index.group(complete.filters());
    Consumer consumer = new Consumer(context, name, complete, created, state, group, now);
    ScheduledConsumer scheduled = new ScheduledConsumer(host, consumer, lifecycle, this::abandon);
    scheduled.configured(isOrdered, context.heap());
    consumers.put(name, scheduled);
    byte[] key = name.getBytes(UTF_8);
    byName.put(new ByteKey(key, 0, key.length), scheduled);
    host.count(complete, 1);
    firstComes.run();
    index.add(group, scheduled);
    if (MqttFeed.serves(complete, host.config())) {
      feed = feed == null ? new MqttFeed(host::config, host::historyEnd, context.heap()) : feed;
      if (feeding != null) {
        feeding.consumer().dispatcher().feed(null);
      }
      feeding = scheduled;
      consumer.dispatcher().feed(feed);
    }
    host.schedule().wake(scheduled);
    return scheduled;
  }

  /** Adds a consumer that was found in the log. */
  public void restore(ConsumerRecord record, long now) {
    // Without a group, the removal of an acknowledged message may be stored before the ack is.
    restore(record, host.isReplicated() || host.config().retention() == Retention.LIMITS, now);
  }

  /** Likewise; {@code tells} is whether pending messages that are gone get an advisory. */
  public void restore(ConsumerRecord record, boolean tells, long now) {
    host.touch(now);
    record.state().rollBack(Math.max(messages.lastSequence(), record.config().optStartSeq() - 1));
    record.state().start(context.clock().offset());
    record.state().followClock(now);
    ScheduledConsumer restored =
        add(
            record.name(),
            record.config(),
            record.isOrdered(),
            record.created(),
            record.state(),
            now);
    restored.consumer().gone().dropAll(tells, now);
    host.log().onChanged(restored, now);
  }

  public boolean has(String name) {
    return consumers.containsKey(name);
  }

  /** A consumer, or an {@code ApiException} if there is none of that name. */
  public ScheduledConsumer existing(String name) {
    ScheduledConsumer known = consumers.get(name);
    if (known == null) {
      throw ErrorCode.CONSUMER_NOT_FOUND.exception();
    }
    return known;
  }

  /** Deletes a consumer. */
  public void delete(String name, long now) {
    delete(existing(name), now);
  }

  /** Deletes a consumer because nobody uses it. */
  private void abandon(ScheduledConsumer each, long now) {
    delete(each, now);
    context.events().abandoned(each.name());
  }

  private void delete(ScheduledConsumer each, long now) {
    host.touch(now);
    remove(each, Status.CONSUMER_DELETED);
    host.log().writeDeleted(each, now);
    retention.sweepInterest(each.consumer().upcoming().group());
  }

  /** Gives no consumer a turn until {@link #release}. */
  public void hold() {
    become(ConsumerLifecycle.HANDING_OVER);
    retention.cancel();
  }

  private ConsumerLifecycle running() {
    return host.config().isBeingFilled() ? ConsumerLifecycle.RESTORING : ConsumerLifecycle.OPEN;
  }

  private void become(ConsumerLifecycle next) {
    if (next != lifecycle) {
      lifecycle = next;
      consumers.values().forEach(each -> each.become(next));
    }
  }

  /** Stops all consumers without deleting them, because another replica runs them. */
  public void release() {
    lifecycle = running();
    retention.cancel();
    List.copyOf(consumers.values()).forEach(each -> remove(each, Status.LEADERSHIP_CHANGE));
  }

  private void remove(ScheduledConsumer each, String status) {
    each.end(status);
    if (each == feeding) {
      feeding = null;
      feed = null;
    }
    consumers.remove(each.name());
    byte[] key = each.name().getBytes(UTF_8);
    byName.remove(new ByteKey(key, 0, key.length));
    host.count(each.config(), -1);
    index.remove(each.consumer().upcoming().group(), each);
    each.consumer().upcoming().forget();
  }

  /** Ends all, because the stream or the server does. */
  public void close(String status) {
    if (host.queues() != null) {
      host.schedule().remove(host.queues());
    }
    retention.cancel();
    if (feeding != null && status.equals(Status.CONSUMER_DELETED)) {
      feeding.consumer().dispatcher().drainFeed(host.latest());
    }
    for (ScheduledConsumer each : consumers.values()) {
      if (each.end(status) && status.equals(Status.CONSUMER_DELETED)) {
        context.events().abandoned(each.name());
      }
    }
    host.log().discardHeld(status);
    if (status.equals(Status.CONSUMER_DELETED)) {
      release(); // a cached match may keep this object for long
    }
  }

  /** A consumer at this moment. */
  public ConsumerInfo info(String name, long now) {
    return existing(name).info(false, now);
  }

  /** A page of the list of consumers, which has no direct ones. */
  public List<ScheduledConsumer> page(int offset, int limit) {
    return consumers.values().stream().filter(this::isShown).skip(offset).limit(limit).toList();
  }

  /** All consumers at this moment, but the direct ones. */
  public List<ConsumerInfo> list(long now) {
    return list(0, Integer.MAX_VALUE, now);
  }

  public List<ConsumerInfo> list(int offset, int limit, long now) {
    return page(offset, limit).stream().map(each -> each.info(false, now)).toList();
  }

  public List<ConsumerInfo> listDirect(long now) {
    return consumers.values().stream()
        .filter(each -> !isShown(each))
        .map(each -> each.info(false, now))
        .toList();
  }

  /** All consumers for a backup, but the direct ones. */
  public List<ConsumerSnapshot> snapshots() {
    return consumers.values().stream()
        .filter(this::isShown)
        .map(
            each ->
                ConsumerSnapshot.of(
                    each.name(), each.config(), each.state(), context.clock().now()))
        .toList();
  }

  @Override
  public boolean wants(Record message) {
    return index.match(message.message()) > 0;
  }

  @Override
  public void onStored(Record message) {
    if (feed != null) {
      feed.onStored(message);
    }
    int count = index.match(message.message());
    for (int i = 0; i < count; i++) {
      index.matched(i).onStored(message.sequence());
    }
  }

  @Override
  public void onRenamed(long sequence, Message publish) {
    if (feed != null) {
      feed.onRenamed(sequence, publish.subject());
    }
  }

  @Override
  public void onRefused(Message publish, long after, boolean isAnswered) {
    if (feed != null && feeding != null) {
      feed.onRefused(publish, after, isAnswered);
      host.schedule().wake(feeding);
    }
  }

  @Override
  public void onRemoved(Record message) {
    int count = index.match(message.message());
    for (int i = 0; i < count; i++) {
      index.matched(i).onRemoved(message.sequence());
    }
  }

  @Override
  public void onEvicted(Record message) {
    int count = index.match(message.message());
    for (int i = 0; i < count; i++) {
      index.matched(i).onEvicted(message.sequence());
    }
  }

  @Override
  public void onPurged() {
    index.groups().forEach(group -> group.onPurged(messages.lastSequence()));
    for (ScheduledConsumer each : consumers.values()) {
      each.consumer().onPurged(host.latest());
      host.log().onChanged(each, host.latest());
      host.schedule().wake(each);
    }
  }

  @Override
  public boolean mayBeInFlight(Record message) {
    int count = index.match(message.message());
    for (int i = 0; i < count; i++) {
      List<Member> members = index.matched(i).members();
      messages.readers().meter().spend(PENDING_LOOKUP * members.size());
      for (Member each : members) {
        if (each.state().pending().find(message.sequence()) >= 0 && each.isSession()) {
          return true;
        }
      }
    }
    return count == 0; // the consumers do not run while the leader changes
  }

  @Override
  public boolean isSettling() {
    return retention.isSettling();
  }
}
