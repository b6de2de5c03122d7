package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.lifecycle.StartOrder.Need;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when only a new process can make the server reachable again. A transport that the
 * operator has unloaded is no such case. Owner: the thread that runs the host's operations.
 */
final class TransportLoss {

  private static final Logger LOG = LoggerFactory.getLogger(TransportLoss.class);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

  private final PluginTable table;
  private final Supervisor.Scheduler scheduler;

  /** The plugins that have offered a transport, and those that they require. */
  private final Set<String> carriers = new HashSet<>();

  private String reportedObstacle = "";
  private boolean isLookDue;
  private volatile Consumer<String> listener;

  TransportLoss(PluginTable table, Supervisor.Scheduler scheduler) {
    this.table = table;
    this.scheduler = scheduler;
  }

  /** Thread: any. */
  void listen(Consumer<String> toBeTold) {
    listener = toBeTold;
  }

  /**
   * Looks at what an operation has left.
   *
   * @param mayReturn whether a restart or another operation is yet to work on a plugin
   */
  void review(PluginPolicy policy, Predicate<String> mayReturn) {
    if (listener == null) {
      return;
    }
    Optional<String> obstacle = policy.obstacleToExit();
    boolean hasTransport = false;
    for (HostedPlugin plugin : table.all()) {
      if (!plugin.registered(Kind.TRANSPORT).isEmpty()) {
        hasTransport = true;
        addCarrier(plugin);
      }
    }
    if (!hasTransport && carriers.stream().noneMatch(mayReturn)) {
      failedCarrier().ifPresent(failed -> giveUp(failed, obstacle));
    }
  }

  private void addCarrier(HostedPlugin plugin) {
    if (carriers.add(plugin.id())) {
      for (Need need : table.needsOf(plugin)) {
        if (need.required()) {
          need.anyOf().forEach(id -> table.find(id).ifPresent(this::addCarrier));
        }
      }
    }
  }

  private Optional<HostedPlugin> failedCarrier() {
    return table.all().stream()
        .filter(plugin -> carriers.contains(plugin.id()) && plugin.is(PluginState.FAILED))
        .findFirst();
  }

  private void giveUp(HostedPlugin failed, Optional<String> obstacle) {
    if (obstacle.isEmpty()) {
      listener.accept(
          "no transport is left, because plugin " + failed.id() + " failed: " + failed.reason());
      listener = null;
      return;
    }
    if (!obstacle.get().equals(reportedObstacle)) {
      reportedObstacle = obstacle.get();
      LOG.error("No transport is left. The server does not exit while {}", reportedObstacle);
    }
    if (!isLookDue) {
      isLookDue = true;
      scheduler.schedule(failed.id(), LOOK_EVERY, () -> isLookDue = false); // a review follows
    }
  }
}
