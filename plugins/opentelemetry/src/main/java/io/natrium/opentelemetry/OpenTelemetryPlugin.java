package io.natrium.opentelemetry;

import io.natrium.spi.Registration;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Exports spans of messages by OTLP over HTTP. Thread: the plugin's control thread. */
public final class OpenTelemetryPlugin implements ServerPlugin {

  private ConfigHandle<ExportOptions> options;
  private PluginContext context;
  private Exporter exporter;
  private Registration observing;

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new ExportSection(this::follow, System.getenv()));
  }

  @Override
  public void start(PluginContext started) throws IOException {
    Collector collector = Collector.of(options.get());
    context = started;
    exporter =
        new Exporter(
            context.server(),
            context.executors().memory(),
            context.executors().pool("export", 1),
            context.executors().pool("timeout", 1));
    context.monitoring().describe("opentelemetry", exporter::describe);
    follow(collector);
  }

  private void follow(Collector collector) {
    if (exporter == null) {
      return;
    }
    exporter.sendTo(collector);
    if (collector.options().isOn() && observing == null) {
      observing = context.interceptors().observe(exporter);
    } else if (!collector.options().isOn() && observing != null) {
      observing.close();
      observing = null;
    }
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    return exporter.flush();
  }

  @Override
  public void stop() {
    if (exporter != null) {
      exporter.stop();
    }
    exporter = null;
    observing = null;
    context = null;
  }
}
