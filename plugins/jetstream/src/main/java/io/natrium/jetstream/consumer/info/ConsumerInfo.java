package io.natrium.jetstream.consumer.info;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.spi.account.ReadLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A consumer at one moment.
 *
 * @param stream name of its stream
 * @param name its name
 * @param created when it was created
 * @param isNew whether this request created it
 * @param config its configuration
 * @param delivered the last delivery
 * @param ackFloor up to where everything is acknowledged
 * @param ackPending messages that were delivered and wait for an acknowledgement
 * @param redelivered messages that were delivered more than once and are not acknowledged
 * @param waiting pull requests that wait
 * @param pending messages that were not delivered yet
 * @param dropped messages that a queue of MQTT has lost to limits and expiry
 * @param pushBound whether somebody takes what a push consumer delivers
 * @param pauseRemaining how long it is paused still, empty if it is not
 * @param groups its priority groups
 * @param waitsFor what has to come before it delivers, in a few words; empty if nothing has to
 * @param order empty unless its metadata asks for the order of keys, or it still holds messages
 * @param delay empty where only the leader is to report it
 * @param activity empty unless the leader was asked for this consumer alone
 */
public record ConsumerInfo(
    String stream,
    String name,
    Instant created,
    boolean isNew,
    ConsumerConfig config,
    Position delivered,
    Position ackFloor,
    long ackPending,
    long redelivered,
    int waiting,
    long pending,
    long dropped,
    boolean pushBound,
    Optional<Duration> pauseRemaining,
    List<Group> groups,
    String waitsFor,
    Optional<Order> order,
    Optional<Delay> delay,
    Optional<Activity> activity) {

  public ConsumerInfo {
    groups = List.copyOf(groups);
  }

  /**
   * This info with the pending messages of a later one, and those that were delivered in between.
   * Clients take a new consumer without pending messages for one that has nothing to deliver.
   */
  public ConsumerInfo withPendingOf(ConsumerInfo later) {
    long counted =
        later.pending + Math.max(0, later.delivered.consumerSeq() - delivered.consumerSeq());
    return with(counted, waitsFor, order, delay, activity);
  }

  /** This info without the keys of messages that a requester may not read. */
  public ConsumerInfo shownTo(ReadLimit limit) {
    List<Long> readable =
        order.stream()
            .flatMap(each -> each.blocked().stream())
            .filter(key -> limit.covers(key.subject()))
            .map(BlockedKey::sequence)
            .toList();
    return with(
        pending,
        Blocker.hide(waitsFor, readable),
        order.map(each -> each.shownTo(limit)),
        delay,
        activity);
  }

  /** This info without the key that it waits for, which may be the value of a header. */
  public ConsumerInfo withoutHeaderValues() {
    return with(pending, Blocker.hide(waitsFor, List.of()), order, delay, activity);
  }

  /** This info without what only the leader reports, so that sums over servers are right. */
  public ConsumerInfo withoutBacklog() {
    return with(0, waitsFor, order.map(Order::withoutHeld), Optional.empty(), Optional.empty());
  }

  public ConsumerInfo withActivity(Activity added) {
    return with(pending, waitsFor, order, delay, Optional.of(added));
  }

  private ConsumerInfo with(
      long newPending,
      String newWaitsFor,
      Optional<Order> newOrder,
      Optional<Delay> newDelay,
      Optional<Activity> newActivity) {
    return new ConsumerInfo(
        stream,
        name,
        created,
        isNew,
        config,
        delivered,
        ackFloor,
        ackPending,
        redelivered,
        waiting,
        newPending,
        dropped,
        pushBound,
        pauseRemaining,
        groups,
        newWaitsFor,
        newOrder,
        newDelay,
        newActivity);
  }

  /**
   * A place in the order of deliveries.
   *
   * @param consumerSeq number of the delivery
   * @param streamSeq sequence of the message
   * @param lastActive when it last changed
   */
  public record Position(long consumerSeq, long streamSeq, Optional<Instant> lastActive) {}

  /**
   * The order of keys.
   *
   * @param held messages that wait for their keys; they count as not delivered yet
   * @param lookAhead how many may wait
   * @param reason why the order is not in force
   * @param blocked the keys that hold the most messages
   */
  public record Order(
      boolean isInForce, int held, int lookAhead, String reason, List<BlockedKey> blocked) {

    private Order withoutHeld() {
      return new Order(isInForce, 0, lookAhead, reason, List.of());
    }

    private Order shownTo(ReadLimit limit) {
      return new Order(
          isInForce,
          held,
          lookAhead,
          reason,
          blocked.stream().map(key -> key.shownTo(limit)).toList());
    }
  }

  /**
   * A key whose messages wait for an earlier one.
   *
   * @param key empty for messages without a key, and if it would take a read to tell
   * @param sequence the message that they wait for
   * @param subject that of the message, empty if it would take a read to tell
   */
  public record BlockedKey(String key, long sequence, String subject, int held) {

    private BlockedKey shownTo(ReadLimit limit) {
      return limit.covers(subject) ? this : new BlockedKey("", sequence, "", held);
    }
  }

  /**
   * A priority group.
   *
   * @param name its name
   * @param pinnedId id of the client that is pinned, empty for none
   * @param pinnedSince when it was pinned
   */
  public record Group(String name, String pinnedId, Optional<Instant> pinnedSince) {}
}
