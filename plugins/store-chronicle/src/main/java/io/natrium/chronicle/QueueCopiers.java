package io.natrium.chronicle;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a {@link QueueCopier} for each queue of the configuration, which it takes as {@link
 * QueueOptions#fields}. It is one of the {@link KeptClasses}. Thread: any.
 */
@NullMarked
public final class QueueCopiers implements Function<List<JsonObject>, CompletionStage<Void>> {
  private record Running(QueueCopier copier, CompletableFuture<Void> ended) {}

  private final PluginContext context;
  private final ThreadFactory threads;
  private final Map<QueueOptions, Running> running = new LinkedHashMap<>();

  /** Completes when the copiers that were stopped have released their directories. */
  private CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

  /** Begins without queues. */
  public QueueCopiers(PluginContext context) {
    this.context = context;
    threads = context.executors().threads("queue");
    context.monitoring().describe("chronicle_queues", this::describe);
  }

  /** Starts and stops copiers without blocking; completes when the stopped ones have ended. */
  @Override
  public synchronized CompletionStage<Void> apply(List<JsonObject> queues) {
    List<QueueOptions> wanted = queues.stream().map(QueueOptions::of).toList();
    running.forEach(
        (options, former) -> {
          if (!wanted.contains(options)) {
            former.copier().stop();
            released = CompletableFuture.allOf(released, former.ended());
          }
        });
    running.keySet().retainAll(wanted);
    wanted.forEach(options -> running.computeIfAbsent(options, this::start));
    return released;
  }

  private Running start(QueueOptions options) {
    Running next =
        new Running(
            new QueueCopier(context, options, FileSystemProbe::type), new CompletableFuture<>());
    CompletableFuture<Void> free = released;
    Thread thread =
        threads.newThread(
            () -> {
              try {
                free.join();
                next.copier().run();
              } finally {
                next.ended().complete(null);
              }
            });
    thread.setContextClassLoader(
        QueueCopiers.class.getClassLoader()); // the library looks for its parts there
    thread.start();
    return next;
  }

  private synchronized void describe(JsonOut out) {
    if (!running.isEmpty()) {
      out.beginArray();
      running.values().forEach(each -> each.copier().describe(out));
      out.endArray();
    }
  }
}
