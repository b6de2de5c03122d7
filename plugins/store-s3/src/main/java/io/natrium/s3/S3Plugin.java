package io.natrium.s3;

import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.PluginExecutors;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.Archives;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Offers the configured buckets and directories as archives. Thread: the plugin's control thread.
 */
public final class S3Plugin implements ServerPlugin {
  /** The size of each of the two pools of an archive. A thread begins when it is first needed. */
  private static final int THREADS = 48;

  private final Map<String, Requests> requests = new HashMap<>();
  private @Nullable ConfigHandle<Map<String, ArchiveOptions>> options;
  private @Nullable PluginExecutors executors;
  private @Nullable ScheduledExecutorService timer;
  private volatile Optional<Handover> handover = Optional.empty();
  private volatile Map<String, Archive> archives = Map.of();

  /** Makes the plugin. */
  public S3Plugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new ArchivesSection(this::follow, System.getenv()));
    declaration.provides(Archives.class);
    declaration.uses(Handover.class, false);
  }

  @Override
  public synchronized void start(PluginContext context) throws IOException {
    context.whenAvailable(Handover.class, found -> handover = found);
    executors = context.executors();
    timer = executors.pool("timeout", 1);
    follow(ArchivesSection.prepare(Objects.requireNonNull(options).get()));
    context.publish(Archives.class, name -> Optional.ofNullable(archives.get(name)));
  }

  /** Thread: also that of a reload. */
  private synchronized void follow(Map<String, Function<Requests, Archive>> prepared) {
    PluginExecutors threads = executors;
    ScheduledExecutorService timeouts = timer;
    if (threads == null || timeouts == null) {
      return;
    }
    Map<String, Archive> opened = new HashMap<>();
    Function<String, Requests> pool =
        name ->
            new Requests(
                threads.elastic("archive-" + name + "-get", THREADS),
                threads.elastic("archive-" + name, THREADS),
                timeouts,
                Requests.BASE_LIMIT);
    prepared.forEach(
        (name, archive) -> opened.put(name, archive.apply(requests.computeIfAbsent(name, pool))));
    for (Archive archive : opened.values()) {
      if (archive.store() instanceof DirectoryStore directory) {
        handover.ifPresent(directory::continueFrom);
        directory.restrict();
      }
    }
    archives = Map.copyOf(opened);
  }

  @Override
  public synchronized void stop() {
    archives = Map.of();
    requests.values().forEach(Requests::close);
    requests.clear();
    executors = null;
    timer = null;
  }
}
