package io.natrium.jetstream.consumer.running;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.delivery.ConsumerContext;
import io.natrium.jetstream.consumer.filter.Upcoming;
import io.natrium.jetstream.consumer.protocol.Outlet;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.Progress.Step;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.ingest.MqttHeaders;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.spi.session.Message;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Drops the oldest messages of the {@link MqttQueues} that are over a limit, and reports drops to
 * one server with MQTT. A stream has one, which works in the turns of its consumers. Owner: the
 * shard.
 */
final class QueueTrimmer extends ConsumerSchedule.Entry {

  private static final String REPORTS = "$MQTT.sub.dropped";
  private static final byte[] REPORT_SUBJECT = REPORTS.getBytes(UTF_8);
  private static final byte[] REPORT_QUEUE = "mqtt".getBytes(UTF_8);
  private static final long REPORT_DELAY = 100_000_000;
  private static final long RETRY_DELAY = 1_000_000_000;
  private static final int AT_ONCE = 1024;

  /** What is kept only for a consumer that has had expired or old messages. */
  private static final class Marks {
    /** How many of the messages that the stream has removed are counted. */
    private long missed;

    /** The messages in flight before this sequence have to stay. */
    private long keptBefore;
  }

  private final ConsumerContext context;
  private final StoredMessages messages;
  private final ConsumerSchedule schedule;
  private final Map<Consumer, Marks> marks = new IdentityHashMap<>();
  private long maxMessages;
  private long maxAge;
  private long unreported;
  private String latest = "";

  QueueTrimmer(ConsumerContext context, ConsumerSchedule schedule) {
    this.context = context;
    this.schedule = schedule;
    messages = context.messages();
  }

  /** Takes the limits; true if they have changed. */
  boolean configure(MqttQueues limits) {
    boolean changed =
        maxMessages != limits.maxMessages() || maxAge != Timestamp.span(limits.maxAge());
    maxMessages = limits.maxMessages();
    maxAge = Timestamp.span(limits.maxAge());
    return changed;
  }

  boolean hasLimits() {
    return maxMessages > 0 || maxAge > 0;
  }

  void forget(Consumer consumer) {
    marks.remove(consumer);
  }

  private Marks marksOf(Consumer consumer) {
    return marks.computeIfAbsent(consumer, first -> new Marks());
  }

  /** Counts the messages that have expired or were evicted before their delivery. */
  void countMissed(Consumer consumer, long now) {
    long missed = consumer.upcoming().countMissed();
    if (missed > 0) {
      Marks own = marksOf(consumer);
      count(consumer, missed - own.missed, now);
      own.missed = missed;
    }
  }

  /**
   * Does a slice of the work for a consumer that could not deliver.
   *
   * @return false if more is left, for which the consumer gets another turn
   */
  boolean trim(ScheduledConsumer queue, long now) {
    Consumer consumer = queue.consumer();
    consumer.reader().onTime(now);
    if (consumer.reader().waiter().isWaiting() || messages.awaitsRepair()) {
      return false;
    }
    int dropped = 0;
    Lookup found = Lookup.FOUND;
    while (found == Lookup.FOUND && dropped < AT_ONCE) {
      found = dropUnacknowledged(queue, now);
      found = found == Lookup.ABSENT ? dropUndelivered(queue, now) : found;
      dropped += found == Lookup.FOUND ? 1 : 0;
    }
    messages.readers().meter().spend((long) WorkMeter.REMOVAL * dropped);
    count(consumer, dropped, now);
    if (found == Lookup.FOUND) {
      schedule.wake(queue);
    }
    return found == Lookup.ABSENT;
  }

  /**
   * Drops an old message that was in flight when the client left. One with QoS 2 stays, because the
   * client may hold its packet identifier.
   */
  private Lookup dropUnacknowledged(ScheduledConsumer queue, long now) {
    Consumer consumer = queue.consumer();
    PendingMessages pending = consumer.state().pending();
    if (maxAge == 0 || pending.size() == 0 || consumer.hasReceiver()) {
      return Lookup.ABSENT;
    }
    Marks own = marks.get(consumer);
    int slot = pending.slotFrom(own == null ? 0 : own.keptBefore);
    if (slot < 0 || !isOld(queue, messages.earliestTime(pending.sequence(slot)), now)) {
      return Lookup.ABSENT;
    }
    long sequence = pending.sequence(slot);
    ReadResult read = consumer.reader().read(sequence, now);
    if (read == ReadResult.PENDING || read == ReadResult.FAILED) {
      return Lookup.PENDING;
    }
    if (read != ReadResult.FOUND
        || (consumer.config().ackPolicy() == AckPolicy.ALL
            && MqttHeaders.allowsQos2(context.record().message()))) {
      marksOf(consumer).keptBefore = sequence + 1;
      return messages.defer(consumer.reader().waiter());
    }
    if (!isOld(queue, messages.storedAt(sequence, context.record().time()), now)) {
      return Lookup.ABSENT;
    }
    consumer.state().take(Step.ACKNOWLEDGED, sequence, now);
    context.settled().accept(sequence);
    return Lookup.FOUND;
  }

  private Lookup dropUndelivered(ScheduledConsumer queue, long now) {
    Consumer consumer = queue.consumer();
    Upcoming upcoming = consumer.upcoming();
    if (!isLong(upcoming) && !mayBeOld(queue, upcoming.lowerBound(), now)) {
      return Lookup.ABSENT;
    }
    Lookup found = upcoming.findFirst(consumer.reader().waiter());
    long sequence = upcoming.first();
    if (found != Lookup.FOUND) {
      return found;
    }
    consumer.state().passTo(sequence);
    if (upcoming.count(consumer.reader().waiter()) == Lookup.PENDING) {
      return Lookup.PENDING;
    }
    found = isLong(upcoming) ? Lookup.FOUND : checkAge(queue, sequence, now);
    if (found == Lookup.FOUND) {
      consumer.state().take(Step.SKIPPED, sequence + 1, now);
      upcoming.onDelivered();
      context.settled().accept(sequence);
    }
    return found;
  }

  /** Found if a message is too old. The index has only a bound for one that is paged out. */
  private Lookup checkAge(ScheduledConsumer queue, long sequence, long now) {
    boolean mayBeOld = mayBeOld(queue, sequence, now);
    if (!mayBeOld || !messages.isPagedOut(sequence)) {
      return Lookup.of(mayBeOld);
    }
    ReadResult read = queue.consumer().reader().read(sequence, now);
    if (read == ReadResult.PENDING || read == ReadResult.FAILED) {
      return Lookup.PENDING;
    }
    return Lookup.of(
        read != ReadResult.FOUND
            || isOld(queue, messages.storedAt(sequence, context.record().time()), now));
  }

  private boolean isLong(Upcoming upcoming) {
    return maxMessages > 0 && upcoming.size() > maxMessages;
  }

  private boolean mayBeOld(ScheduledConsumer queue, long from, long now) {
    return maxAge > 0
        && from <= messages.lastSequence()
        && isOld(queue, messages.earliestTime(from), now);
  }

  /** If not, the consumer gets a turn when it is. */
  private boolean isOld(ScheduledConsumer queue, long storedAt, long now) {
    boolean isOld = storedAt <= now - maxAge;
    if (!isOld && storedAt != Long.MAX_VALUE) {
      schedule.runBy(queue, storedAt + maxAge);
    }
    return isOld;
  }

  private void count(Consumer consumer, long dropped, long now) {
    if (dropped > 0) {
      consumer.state().takeDropped(dropped, now);
      unreported += dropped;
      latest = consumer.name();
      schedule.runBy(this, now + REPORT_DELAY);
    }
  }

  /** JetStream starts before MQTT, so a report waits for its reader. */
  @Override
  void run(long now) {
    Outlet outlet = context.outlet();
    Message report = Message.of(REPORTS, null, null, (unreported + " " + latest).getBytes(UTF_8));
    if (outlet.hasSubscriber(REPORT_SUBJECT, REPORT_QUEUE)
        && outlet.send(REPORT_SUBJECT, report, REPORT_SUBJECT, 0)) {
      unreported = 0;
    } else {
      schedule.runBy(this, now + RETRY_DELAY);
    }
  }

  @Override
  String account() {
    return messages.readers().account();
  }
}
