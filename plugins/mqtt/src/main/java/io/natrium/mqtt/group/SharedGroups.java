package io.natrium.mqtt.group;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.StoredPlace;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of shared subscriptions in an account. Messages with QoS 1 and 2 of a group wait in
 * one consumer, and each goes to one member that has room. Owned by the plugin's thread, unless a
 * method says otherwise.
 */
public final class SharedGroups {
  private static final Logger LOG = LoggerFactory.getLogger(SharedGroups.class);
  private static final String JOINED = GroupContext.PREFIX + "groups.joined";
  private static final String HIDDEN = GroupContext.PREFIX + "groups.hidden";
  private static final long LIST_INTERVAL = TimeUnit.MINUTES.toNanos(10);
  private static final long LIST_RETRY = TimeUnit.SECONDS.toNanos(5);
  private static final int REVIEWS_PER_TICK = 32;
  private static final int MAX_ANNOUNCED = 10_000;

  private final GroupContext context;
  private final StoredMembers stored;
  private final Map<String, Group> groups = new HashMap<>();

  /** Changed under its own lock, so that nobody joins one that is being closed. */
  private final Map<String, LocalGroup> locals = new ConcurrentHashMap<>();

  private long listsAt = Monotonic.nanos();

  /** Makes them, without a group. Thread: any. */
  public SharedGroups(
      String account,
      InternalClient client,
      StreamApi api,
      Supplier<MqttOptions> options,
      Executor thread) {
    context = new GroupContext(account, client, api, options, thread);
    stored = new StoredMembers(context, this::define);
    client.subscribe(GroupContext.PREFIX + "groups.*", null, thread, this::onAnnounced);
  }

  private Group group(String name) {
    return groups.computeIfAbsent(name, first -> new Group(context, name, stored, locals));
  }

  private Group define(TopicSubscription subscription) {
    Group group = group(GroupConsumer.nameOf(subscription.filter()));
    group.consumer().define(subscription);
    return group;
  }

  private CompletionStage<Void> with(
      TopicSubscription subscription, Function<Group, CompletionStage<Void>> step) {
    return CompletableFuture.completedStage(subscription)
        .thenComposeAsync(it -> step.apply(define(it)), context.thread());
  }

  /**
   * Has a client take messages; {@link #prepare} follows. Thread: any.
   *
   * @param heap counts the messages that wait for a member with room
   */
  public Membership join(TopicSubscription subscription, GroupMember member, HeapMeter heap) {
    String name = GroupConsumer.nameOf(subscription.filter());
    LocalGroup local;
    Membership membership;
    synchronized (locals) {
      local =
          locals.computeIfAbsent(
              name,
              first -> new LocalGroup(context, subscription, heap, () -> group(name).review()));
      membership = new Membership(local, member, () -> context.later(() -> onLeft(name)));
      local.queue().add(membership);
    }
    context.later(local::link);
    membership.listen();
    return membership;
  }

  private void onLeft(String name) {
    LocalGroup empty = null;
    synchronized (locals) {
      if (!isLocal(name)) {
        empty = locals.remove(name);
      }
    }
    if (empty != null) {
      empty.close();
    }
    group(name).onLeft();
  }

  private boolean isLocal(String name) {
    LocalGroup local = locals.get(name);
    return local != null && local.queue().hasMembers();
  }

  /**
   * Completes when the group keeps messages for a member whose session is stored by now. Thread:
   * any.
   *
   * @param isNew false if the session is resumed with this subscription
   */
  public CompletionStage<Void> prepare(TopicSubscription subscription, boolean isNew) {
    return isNew
        ? with(subscription, Group::admit)
            .thenRun(() -> announce(JOINED, GroupConsumer.nameOf(subscription.filter())))
        : with(subscription, Group::resume);
  }

  /** Ends a group now if it has no session, rather than at its next review. Thread: any. */
  public CompletionStage<Void> endIfEmpty(TopicSubscription subscription) {
    return isLocal(GroupConsumer.nameOf(subscription.filter()))
        ? CompletableFuture.completedStage(null)
        : with(subscription, Group::review);
  }

  /** Whether messages wait in a group that has no connected member. Thread: any. */
  public CompletionStage<Boolean> hasUnattendedMessages(TopicSubscription subscription) {
    return new GroupConsumer(context, GroupConsumer.nameOf(subscription.filter()))
        .find()
        .thenApply(
            info ->
                info.filter(it -> !it.flag("push_bound"))
                    .filter(it -> it.number("num_pending") + it.number("num_ack_pending") > 0)
                    .isPresent());
  }

  private void announce(String subject, String name) {
    context.client().publish(subject, name.getBytes(US_ASCII));
  }

  private void onAnnounced(Message message) {
    String name = new String(message.payload(), US_ASCII);
    if (groups.containsKey(name) || (GroupConsumer.isName(name) && groups.size() < MAX_ANNOUNCED)) {
      group(name).onAnnounced(message.subject().equals(HIDDEN));
    }
  }

  /** The stream of sessions is gone, or is read from its beginning. */
  public void forgetPosition() {
    stored.onRestart();
  }

  /** Takes the next record of that stream, with the hash of its client identifier. */
  public void onRecord(String client, StoredSession session, StoredPlace place) {
    stored.onRecord(client, session, place.sequence(), place.pending() == 0);
  }

  /** Does what is due, once the streams are open. */
  public void onTime() {
    long now = Monotonic.nanos();
    locals.forEach(
        (name, local) -> {
          local.onTime(now);
          if (local.isHidden()) {
            announce(HIDDEN, name);
          }
        });
    groups.values().removeIf(Group::isGone);
    groups.values().stream()
        .filter(each -> each.isDue(now))
        .sorted(Comparator.comparingLong(Group::dueAt))
        .limit(REVIEWS_PER_TICK)
        .toList()
        .forEach(Group::review);
    if (now - listsAt >= 0) {
      listsAt = now + LIST_INTERVAL;
      list(0, 0)
          .whenCompleteAsync(
              (listed, failure) -> {
                if (failure != null) {
                  LOG.debug("Unable to list MQTT groups, will try again: {}", failure.toString());
                  listsAt = Monotonic.nanos() + LIST_RETRY;
                }
              },
              context.thread());
    }
  }

  /**
   * Finds the groups whose sessions have ended while no server watched. The names are sorted, and
   * most are those of sessions, so it bisects for the first group between two offsets.
   */
  private CompletionStage<Void> list(long low, long high) {
    long offset = (low + high) / 2;
    return context
        .api()
        .request("CONSUMER.NAMES." + MqttStreams.MESSAGES, out -> out.name("offset").value(offset))
        .thenComposeAsync(page -> onPage(page, low, offset, high), context.thread());
  }

  private CompletionStage<Void> onPage(JsonObject page, long low, long offset, long high) {
    List<String> names = page.texts("consumers");
    names.stream().filter(GroupConsumer::isName).forEach(this::group);
    if (offset > low && (names.isEmpty() || names.get(0).compareTo(GroupConsumer.PREFIX) > 0)) {
      return list(low, offset - low > page.number("limit") ? offset : low);
    }
    long next = offset + names.size();
    if (!names.isEmpty() && next < page.number("total")) {
      String last = names.get(names.size() - 1);
      if (last.startsWith(GroupConsumer.PREFIX)) {
        return list(next, next);
      }
      if (last.compareTo(GroupConsumer.PREFIX) < 0) {
        return list(next, Math.max(next, offset == 0 ? page.number("total") : high));
      }
    }
    return CompletableFuture.completedStage(null);
  }
}
