package io.natrium.chronicle;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerReady;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Offers journals on Chronicle Queue, and copies streams into queues. Thread: the plugin's control
 * thread.
 */
public final class ChroniclePlugin implements ServerPlugin {

  /** The first clients after a start have the processors for so long, before the library loads. */
  private static final long HEAD_START_MILLIS = 300;

  /** Threads for bulk segments. Beyond them, a journal's fsync writes its batches itself. */
  private static final int MAX_WRITERS = 8;

  private ConfigHandle<List<QueueOptions>> queues;

  /** Null unless the plugin runs. */
  private Function<List<JsonObject>, CompletionStage<Void>> copiers;

  /** Makes the plugin. */
  public ChroniclePlugin() {}

  @Override
  public void declare(Declaration declaration) {
    queues = declaration.section(new QueuesSection(this::follow));
    declaration.provides(JournalProvider.class).uses(ServerReady.class, false);
  }

  @Override
  public void checkEnvironment() {
    if (!isOpen("java.lang.reflect") || !isOpen("sun.nio.ch")) {
      throw new IllegalStateException(
          "the server was started without the JVM options of this plugin; restart it (on the edge build, with the lines of store-chronicle.jvmargs in conf/jvm.options), or remove"
              + " the plugin: JetStream then uses plain files");
    }
  }

  @Override
  public void start(PluginContext context) throws IOException {
    checkEnvironment();
    ScheduledExecutorService background = context.executors().pool("prepare", 1);
    // The library remembers each thread that it has run on, so a timer keeps this one from ending.
    background.schedule(() -> {}, Long.MAX_VALUE, TimeUnit.DAYS);
    CompletableFuture<Void> ready = new CompletableFuture<>();
    context.whenAvailable(ServerReady.class, found -> found.ifPresent(any -> ready.complete(null)));
    boolean isStarting = !ready.isDone();
    Executor later =
        task ->
            ready.thenRun(
                () -> background.schedule(task, HEAD_START_MILLIS, TimeUnit.MILLISECONDS));
    Executor writers = context.executors().pool("bulk", MAX_WRITERS);
    JournalProvider journals =
        KeptClasses.journals(
            background,
            isStarting ? later : background,
            writers,
            context.executors().memory().total(),
            isStarting);
    context.publish(JournalProvider.class, journals);
    synchronized (this) {
      copiers = KeptClasses.copiers(journals, context);
      follow(queues.get());
    }
  }

  /** Thread: also that of a reload. */
  private synchronized CompletionStage<Void> follow(List<QueueOptions> wanted) {
    return copiers == null
        ? CompletableFuture.completedStage(null)
        : copiers.apply(wanted.stream().map(QueueOptions::fields).toList());
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    return follow(List.of());
  }

  @Override
  public synchronized void stop() {
    follow(List.of());
    copiers = null;
  }

  private static boolean isOpen(String name) {
    return Object.class.getModule().isOpen(name, ChroniclePlugin.class.getModule());
  }
}
