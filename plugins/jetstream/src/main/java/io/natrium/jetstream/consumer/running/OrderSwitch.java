package io.natrium.jetstream.consumer.running;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.delivery.KeyOrder;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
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
public final class OrderSwitch {

  private static final Logger LOG = LoggerFactory.getLogger(OrderSwitch.class);
  private static final long NEVER = Long.MAX_VALUE;
  private static final long RETRY = 1_000_000_000;

  private final ConsumerHost host;
  private final Consumer consumer;

  /** Null while no order is in force. */
  private @Nullable OrderBy inForce;

  private long due = NEVER;
  private boolean hasWarned;

  OrderSwitch(ConsumerHost host, Consumer consumer) {
    this.host = host;
    this.consumer = consumer;
  }

  /**
   * Whether a new or changed consumer keeps an order from now on. Rejects one that newly asks for
   * it while a replica lacks support.
   */
  public static boolean admits(
      ConsumerHost host, @Nullable ScheduledConsumer known, ConsumerConfig wanted) {
    Optional<OrderBy> order = OrderBy.of(wanted);
    if (order.isEmpty() || known != null && known.order().isOn()) {
      return order.isPresent();
    }
    Optional<String> obstacle = host.orderObstacle();
    ErrorCode.CONSUMER_CREATE_FAILED.when(
        obstacle.isPresent() && (known == null || !OrderBy.of(known.config()).equals(order)),
        obstacle.orElse(""));
    return obstacle.isEmpty();
  }

  boolean isOn() {
    return inForce != null;
  }

  /** Follows the consumer's configuration. */
  void set(boolean isOn) {
    OrderBy former = inForce;
    OrderBy wanted = isOn ? OrderBy.of(consumer.config()).orElse(null) : null;
    inForce = wanted;
    due = wanted == null && OrderBy.isWanted(consumer.config()) ? 0 : NEVER;
    KeyOrder running = consumer.dispatcher().order();
    if (running != null && former != null && wanted != null && former.hasKeysOf(wanted)) {
      running.lookAhead(wanted.lookAhead());
    } else {
      restart();
    }
  }

  /** Reads the keys again, because the pending messages or the filter have changed. */
  public void restart() {
    boolean isAheadOfLog = host.stores(consumer.config()) && host.log().held() == null;
    consumer.dispatcher().orderBy(inForce, isAheadOfLog ? host.log() : null);
  }

  /** When to look again whether the order can begin. */
  long due() {
    return due;
  }

  /** Whether an order that is not in force can begin now. */
  boolean canBegin(long now) {
    Optional<String> problem = problem();
    due = OrderBy.of(consumer.config()).isPresent() ? now + RETRY : NEVER;
    if (problem.isPresent() && !hasWarned) {
      hasWarned = true;
      LOG.warn("{} > {} keeps no order: {}", host.name(), consumer.name(), problem.get());
    }
    return problem.isEmpty();
  }

  private Optional<String> problem() {
    return OrderBy.problem(consumer.config()).or(() -> host.orderObstacle());
  }

  /** Empty unless the metadata asks for an order. */
  Optional<ConsumerInfo.Order> info() {
    if (inForce != null) {
      int held = consumer.state().pending().held();
      KeyOrder running = consumer.dispatcher().order();
      List<ConsumerInfo.BlockedKey> blocked = running == null ? List.of() : running.blocked();
      return Optional.of(new ConsumerInfo.Order(true, held, inForce.lookAhead(), "", blocked));
    }
    return OrderBy.isWanted(consumer.config())
        ? Optional.of(new ConsumerInfo.Order(false, 0, 0, problem().orElse(""), List.of()))
        : Optional.empty();
  }

  /** Whether the metadata asks for an order that is not in force. */
  public boolean isLacking() {
    return !isOn() && OrderBy.isWanted(consumer.config());
  }
}
