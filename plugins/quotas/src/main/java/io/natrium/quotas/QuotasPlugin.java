package io.natrium.quotas;

import io.natrium.spi.Registration;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Limits the rates and the stored messages of tenants. Thread: the plugin's control thread. */
public final class QuotasPlugin implements ServerPlugin {

  private final List<Registration> inForce = new ArrayList<>();
  private ConfigHandle<QuotaOptions> options;
  private PluginContext context;
  private ScheduledExecutorService timer;

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new QuotaSection(this::follow));
  }

  @Override
  public void start(PluginContext started) {
    context = started;
    timer = context.executors().pool("timer", 1);
    follow(options.get());
  }

  private void follow(QuotaOptions now) {
    inForce.forEach(Registration::close);
    inForce.clear();
    if (context == null || now.quotas().isEmpty()) {
      return;
    }
    StreamLists streams = new StreamLists(context.sessions(), timer);
    Tenants tenants = new Tenants(now.quotas(), context.accounts().system(), streams);
    QuotaLimiter limiter = new QuotaLimiter(now, tenants, context.executors()::nanoTime);
    Future<?> sweeps = timer.scheduleWithFixedDelay(limiter::sweep, 1, 1, TimeUnit.SECONDS);
    inForce.add(context.interceptors().limit(limiter));
    inForce.add(context.monitoring().register(tenants));
    inForce.add(() -> sweeps.cancel(false));
  }

  /** Ends the questions to JetStream, which may be draining too. */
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
