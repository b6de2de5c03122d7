package io.natrium.mqtt.group;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.mqtt.group.GroupQueue.Load;
import io.natrium.mqtt.group.GroupQueue.Verdict;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.Subscription;
import io.natrium.spi.wire.Quoted;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a group that is connected to this server. The consumer pushes to any server, so the
 * servers tell each other their load, and pass waiting messages on to one with room. A server whose
 * messages nobody takes withdraws, which leaves them to the members at earlier releases.
 *
 * <p>Owned by the plugin's thread, unless a method says otherwise.
 */
final class LocalGroup {
  private static final Logger LOG = LoggerFactory.getLogger(LocalGroup.class);
  private static final byte[] ACK = {};
  private static final byte[] IN_PROGRESS = "+WPI".getBytes(US_ASCII);
  private static final byte[] NAK = "-NAK".getBytes(US_ASCII);
  private static final byte[] NAK_WITH_DELAY = "-NAK {\"delay\": 100000000}".getBytes(US_ASCII);
  private static final long MAX_STALL = TimeUnit.SECONDS.toNanos(3);
  private static final long MAX_SILENCE = TimeUnit.SECONDS.toNanos(2);
  private static final int MAX_PEERS = 1024;

  /** After so many rounds, no member is likely to be able to take a message. */
  private static final int MAX_REFUSALS = 100;

  private static final int MAX_REFUSED_MESSAGES = 65_536;

  /** A server's id, and its {@link Load}. */
  private static final Pattern REPORT =
      Pattern.compile("([0-9a-f-]{36}) ([0-9]{1,9}) ([0-9]{1,9}) ([0-9]{1,9})");

  private enum Intake {
    LISTENING,
    WITHDRAWN
  }

  private record Peer(Load load, long heardAt) {}

  private final GroupContext context;
  private final InternalClient client;
  private final TopicSubscription subscription;
  private final String name;
  private final String loadSubject;
  private final String id = UUID.randomUUID().toString();
  private final GroupQueue queue;
  private final Runnable wakeConsumer;
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final Map<String, Peer> peers = new HashMap<>();
  private final TreeMap<Long, Integer> refusals = new TreeMap<>();
  private List<Subscription> links = List.of();
  private long extendedAt = Monotonic.nanos();
  private volatile Intake intake = Intake.LISTENING;

  /** Whether messages wait at another server, which has not been told of room since. */
  private volatile boolean isAskedForRoom;

  LocalGroup(
      GroupContext context, TopicSubscription subscription, HeapMeter heap, Runnable wakeConsumer) {
    this.context = context;
    this.subscription = subscription;
    this.wakeConsumer = wakeConsumer;
    client = context.client();
    name = GroupConsumer.nameOf(subscription.filter());
    loadSubject = context.loadSubject(name);
    queue = new GroupQueue(heap, this::schedule);
  }

  TopicSubscription subscription() {
    return subscription;
  }

  /** Thread: any. */
  GroupQueue queue() {
    return queue;
  }

  /** Thread: any. */
  Subscription subscribe() {
    return client.subscribe(GroupContext.PREFIX + name, subscription.group(), queue);
  }

  /** Thread: any. */
  void unsubscribe(Subscription ofMember) {
    client.unsubscribe(ofMember);
  }

  /** Thread: any. */
  void onRoom(Membership member) {
    queue.onRoom(member);
    if (isAskedForRoom || intake == Intake.WITHDRAWN) {
      schedule();
    }
  }

  private void schedule() {
    if (isScheduled.compareAndSet(false, true)) {
      context.later(this::work);
    }
  }

  /** Begins to hear of the other servers. Idempotent. */
  void link() {
    if (links.isEmpty() && queue.hasMembers()) {
      links =
          List.of(
              client.subscribe(GroupContext.PREFIX + id, null, queue),
              client.subscribe(loadSubject, null, context.thread(), this::onReport));
    }
  }

  void close() {
    links.forEach(client::unsubscribe);
  }

  private void work() {
    isScheduled.set(false);
    queue.takeAnswers().forEach(this::send);
    Load load = queue.load();
    if (load.room() > 0 && intake == Intake.WITHDRAWN) {
      intake = Intake.LISTENING;
      queue.members().forEach(Membership::listen);
      wakeConsumer.run();
    }
    if (load.waiting() > 0 || (load.room() > 0 && isAskedForRoom)) {
      report(load);
    }
  }

  private void send(GroupQueue.Answer answer) {
    boolean settled =
        answer.verdict() == Verdict.SETTLED
            || (answer.verdict() == Verdict.REFUSED_BY_ALL && isHopeless(answer.sequence()));
    client.publish(answer.reply(), settled ? ACK : NAK_WITH_DELAY);
  }

  /** A busy member at another server may yet take the message. */
  private boolean isHopeless(long sequence) {
    if (refusals.size() > MAX_REFUSED_MESSAGES) {
      refusals.pollFirstEntry();
    }
    if (peers.values().stream().anyMatch(each -> each.load().room() == 0)
        || refusals.merge(sequence, 1, Integer::sum) < MAX_REFUSALS) {
      return false;
    }
    refusals.remove(sequence);
    LOG.warn("No member of {} can take message {}", Quoted.of(subscription.filter()), sequence);
    return true;
  }

  private void report(Load load) {
    if (load.room() > 0) {
      isAskedForRoom = false;
    }
    String text = id + ' ' + load.inFlight() + ' ' + load.room() + ' ' + load.waiting();
    client.publish(loadSubject, text.getBytes(US_ASCII));
  }

  private void onReport(Message message) {
    Matcher report = REPORT.matcher(new String(message.payload(), US_ASCII));
    if (!report.matches() || report.group(1).equals(id)) {
      return;
    }
    Load load =
        new Load(
            Integer.parseInt(report.group(2)),
            Integer.parseInt(report.group(3)),
            Integer.parseInt(report.group(4)));
    if (peers.size() < MAX_PEERS) {
      peers.put(report.group(1), new Peer(load, Monotonic.nanos()));
    }
    List<Message> passed = queue.take(load.room());
    if (!passed.isEmpty()) {
      byte[] inbox = (GroupContext.PREFIX + report.group(1)).getBytes(US_ASCII);
      try (MessagePublisher publisher = client.publisher()) {
        passed.forEach(each -> publisher.publish(inbox, each));
        publisher.flush();
      }
      schedule();
    } else if (load.waiting() > 0) {
      isAskedForRoom = true;
      if (queue.load().room() > 0) {
        schedule();
      }
    }
  }

  /** How many messages the members at all servers have not acknowledged. */
  long inFlight() {
    return queue.load().inFlight()
        + peers.values().stream().mapToLong(each -> each.load().inFlight()).sum();
  }

  /** Whether the consumer does not see the members of this server, or soon will not. */
  boolean isHidden() {
    return intake == Intake.WITHDRAWN || queue.stalledFor() > MAX_STALL / 2;
  }

  void onTime(long now) {
    peers.values().removeIf(each -> now - each.heardAt() > MAX_SILENCE);
    queue.members().forEach(Membership::offerRoom);
    Load load = queue.load();
    if (load.inFlight() > 0 || load.room() == 0) {
      report(load);
    }
    if (intake == Intake.WITHDRAWN) { // a tick later, when the consumer knows
      queue.take(load.waiting()).forEach(each -> client.publish(each.reply(), NAK));
    } else if (queue.stalledFor() > MAX_STALL) {
      intake = Intake.WITHDRAWN;
    }
    if (intake == Intake.WITHDRAWN && load.room() == 0) {
      queue.members().forEach(Membership::mute);
    }
    if (now - extendedAt > context.sessions().ackWait().toNanos() / 3) {
      extendedAt = now;
      queue.replies().forEach(reply -> client.publish(reply, IN_PROGRESS));
    }
  }
}
