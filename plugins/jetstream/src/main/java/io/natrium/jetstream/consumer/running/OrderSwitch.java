package io.natrium.jetstream.consumer.running;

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
 * stored that metadata without obeying it; the order then begins at the first turn, unless the
 * value is invalid. Owned by the stream's thread.
 */
public final class OrderSwitch {

  private static final Logger LOG = LoggerFactory.getLogger(OrderSwitch.class);
  private static final long NEVER = Long.MAX_VALUE;

  private final ConsumerHost host;
  private final Consumer consumer;

  /** Null while no order is in force. */
  private @Nullable OrderBy inForce;

  private long due = NEVER;

  OrderSwitch(ConsumerHost host, Consumer consumer) {
    this.host = host;
    this.consumer = consumer;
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

  /** When to look whether the order can begin. */
  long due() {
    return due;
  }

  /** Whether an order that is not in force can begin now. */
  boolean canBegin() {
    Optional<String> problem = OrderBy.problem(consumer.config());
    due = NEVER;
    problem.ifPresent(
        why -> LOG.warn("{} > {} keeps no order: {}", host.name(), consumer.name(), why));
    return problem.isEmpty();
  }

  /** Empty unless the metadata asks for an order, or a former one has left messages held. */
  Optional<ConsumerInfo.Order> info() {
    int held = consumer.state().pending().held();
    if (inForce != null) {
      KeyOrder running = consumer.dispatcher().order();
      List<ConsumerInfo.BlockedKey> blocked = running == null ? List.of() : running.blocked();
      return Optional.of(new ConsumerInfo.Order(true, held, inForce.lookAhead(), "", blocked));
    }
    if (OrderBy.isWanted(consumer.config())) {
      return Optional.of(
          new ConsumerInfo.Order(
              false, 0, 0, OrderBy.problem(consumer.config()).orElse(""), List.of()));
    }
    return held > 0 && consumer.state().lastReopened() == 0
        ? Optional.of(new ConsumerInfo.Order(false, held, 0, "it was switched off", List.of()))
        : Optional.empty();
  }

  /** Whether the metadata asks for an order that is not in force. */
  public boolean isLacking() {
    return !isOn() && OrderBy.isWanted(consumer.config());
  }
}
