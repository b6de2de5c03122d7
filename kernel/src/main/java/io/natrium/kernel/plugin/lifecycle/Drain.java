package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.execution.ControlThread;
import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.kernel.plugin.execution.PluginCallFailed;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The drain of a plugin while it is under way. Owner: the thread that runs the host's operations.
 */
final class Drain {

  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  private final HostedPlugin plugin;
  private final OpenPlugin classes;
  private final Duration grace;
  private final Duration delay;
  private final ControlThread.Pending<CompletionStage<Void>> call;
  private final long began = System.nanoTime();

  Drain(
      HostedPlugin plugin,
      OpenPlugin classes,
      Duration grace,
      Duration delay,
      ControlThread.Pending<CompletionStage<Void>> call) {
    this.plugin = plugin;
    this.classes = classes;
    this.grace = grace;
    this.delay = delay;
    this.call = call;
  }

  void await() {
    Duration limit = grace.plus(delay).plus(classes.environment.deadlines().drainSlack());
    try {
      CompletionStage<Void> stage = classes.await(call, limit);
      if (stage != null && !over(stage) && !grace.isZero()) {
        LOG.info("Plugin {} did not finish draining in {} ms", plugin.id(), grace.toMillis());
      }
    } catch (PluginCallFailed e) {
      plugin.fail(
          (plugin.is(PluginState.FAILED) ? plugin.reason() + "; " : "")
              + "cannot drain: "
              + e.getMessage());
    }
  }

  private boolean over(CompletionStage<Void> stage) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    stage.whenComplete(
        (nothing, failure) -> {
          if (failure != null) {
            // After the grace it must fail, because the plugin loses its threads and clients.
            if (!done.isDone()) {
              LOG.warn("Plugin {}: drain failed: {}", plugin.id(), Failures.describe(failure));
            }
            LOG.debug("Plugin {}: drain threw", plugin.id(), failure);
          }
          done.complete(null);
        });
    long left = grace.toNanos() - (System.nanoTime() - began);
    classes.environment.turn().await(done, Duration.ofNanos(Math.max(0, left)), null);
    return !done.complete(null);
  }
}
