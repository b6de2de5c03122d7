package io.natrium.quotas;

import io.natrium.spi.Registration;
import io.natrium.spi.intercept.LimiterSpec;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Limits the rates and the stored messages of tenants. Thread: the plugin's control thread. */
public final class QuotasPlugin implements ServerPlugin {

  /** How long publishes wait for the plugin while it reloads. */
  private static final Duration LONGEST_RELOAD = Duration.ofSeconds(10);

  private final List<Registration> inForce = new ArrayList<>();
  private ConfigHandle<QuotaOptions> options;
  private PluginContext context;
  private ScheduledExecutorService timer;
  private SavedUsage usage;
  private Registration limit = () -> {};

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new QuotaSection(this::follow));
    declaration.uses(Handover.class, true);
  }

  @Override
  public void start(PluginContext started) {
    context = started;
    timer = context.executors().pool("timer", 1);
    context.whenAvailable(Handover.class, found -> usage = new SavedUsage(found.orElseThrow()));
    follow(options.get());
  }

  private void follow(QuotaOptions now) {
    inForce.forEach(Registration::close);
    inForce.clear();
    Registration former = limit; // it judges until its successor does
    limit = context == null || now.quotas().isEmpty() ? () -> {} : enforce(now);
    former.close();
  }

  private Registration enforce(QuotaOptions now) {
    StreamLists streams = new StreamLists(context.sessions(), timer);
    Tenants tenants = new Tenants(now.quotas(), context.accounts().system(), streams);
    QuotaLimiter limiter = new QuotaLimiter(now, tenants, context.executors()::nanoTime);
    usage.restore(limiter);
    inForce.add(() -> usage.save(limiter));
    Future<?> sweeps = timer.scheduleWithFixedDelay(limiter::sweep, 0, 1, TimeUnit.SECONDS);
    inForce.add(context.monitoring().register(tenants));
    inForce.add(() -> sweeps.cancel(false));
    Set<String> accounts =
        now.quotas().stream()
            .filter(Quota::isLimit)
            .map(Quota::account)
            .collect(Collectors.toSet());
    return context.interceptors().limit(new LimiterSpec(accounts, LONGEST_RELOAD), limiter);
  }

  /**
   * Ends the questions to JetStream, which may be draining too. In a reload the server has taken
   * the limiter back by now, and holds its publishes.
   */
  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    if (reason != DrainReason.LAME_DUCK) {
      follow(QuotaOptions.DEFAULTS);
    }
    return CompletableFuture.completedStage(null);
  }

  @Override
  public void stop() {
    context = null;
    follow(QuotaOptions.DEFAULTS);
  }
}
