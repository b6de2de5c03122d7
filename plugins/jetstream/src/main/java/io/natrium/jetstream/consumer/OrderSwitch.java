package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrderBy;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the order that a consumer's metadata asks for is in force. An earlier release may have
 * stored that metadata without obeying it; the order then begins once all replicas support it, so
 * that the others can lead the stream until they are upgraded. Owned by the stream's thread.
 */
final class OrderSwitch {

  private static final Logger LOG = LoggerFactory.getLogger(OrderSwitch.class);
  private static final long NEVER = Long.MAX_VALUE;
  private static final long RETRY = 1_000_000_000;

  private final StreamConsumers home;
  private final ScheduledConsumer scheduled;

  /** Null while no order is in force. */
  private @Nullable OrderBy inForce;

  private long due = NEVER;
  private boolean hasWarned;

  OrderSwitch(StreamConsumers home, ScheduledConsumer scheduled) {
    this.home = home;
    this.scheduled = scheduled;
  }

  /**
   * Whether a new or changed consumer keeps an order from now on. Rejects one that newly asks for
   * it while a replica lacks support.
   */
  static boolean admits(
      StreamConsumers home, @Nullable ScheduledConsumer known, ConsumerConfig wanted) {
    Optional<OrderBy> order = OrderBy.of(wanted);
    if (order.isEmpty() || known != null && known.order().isOn()) {
      return order.isPresent();
    }
    Optional<String> obstacle = obstacle(home);
    ErrorCode.CONSUMER_CREATE_FAILED.when(
        obstacle.isPresent() && (known == null || !OrderBy.of(known.config()).equals(order)),
        obstacle.orElse(""));
    return obstacle.isEmpty();
  }

  private static Optional<String> obstacle(StreamConsumers home) {
    return home.isReplicated() ? home.orderObstacle.get() : Optional.empty();
  }

  boolean isOn() {
    return inForce != null;
  }

  /** Follows the consumer's configuration. */
  void set(boolean isOn) {
    OrderBy former = inForce;
    OrderBy wanted = isOn ? OrderBy.of(scheduled.config()).orElse(null) : null;
    inForce = wanted;
    due = wanted == null && OrderBy.isWanted(scheduled.config()) ? 0 : NEVER;
    KeyOrder running = scheduled.consumer().order();
    if (running != null && former != null && wanted != null && former.hasKeysOf(wanted)) {
      running.lookAhead(wanted.lookAhead());
    } else {
      restart();
    }
  }

  /** Reads the keys again, because the pending messages or the filter have changed. */
  void restart() {
    boolean isAheadOfLog = scheduled.isStored() && home.log().held() == null;
    scheduled.consumer().orderBy(inForce, isAheadOfLog ? home.log() : null);
  }

  /** When to look again whether the order can begin, in ns since 1970. */
  long due() {
    return due;
  }

  /** Whether an order that is not in force can begin now. */
  boolean canBegin(long now) {
    Optional<String> problem = problem();
    due = OrderBy.of(scheduled.config()).isPresent() ? now + RETRY : NEVER;
    if (problem.isPresent() && !hasWarned) {
      hasWarned = true;
      LOG.warn("{} > {} keeps no order: {}", home.name(), scheduled.name(), problem.get());
    }
    return problem.isEmpty();
  }

  private Optional<String> problem() {
    return OrderBy.problem(scheduled.config()).or(() -> obstacle(home));
  }

  /** Empty unless the metadata asks for an order. */
  Optional<ConsumerInfo.Order> info() {
    if (inForce != null) {
      int held = scheduled.consumer().state().pending().held();
      KeyOrder running = scheduled.consumer().order();
      List<ConsumerInfo.BlockedKey> blocked = running == null ? List.of() : running.blocked();
      return Optional.of(new ConsumerInfo.Order(true, held, inForce.lookAhead(), "", blocked));
    }
    return OrderBy.isWanted(scheduled.config())
        ? Optional.of(new ConsumerInfo.Order(false, 0, 0, problem().orElse(""), List.of()))
        : Optional.empty();
  }
}
