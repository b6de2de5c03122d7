package io.natrium.system.operations;

import io.natrium.shared.system.PluginControl;
import io.natrium.shared.system.SystemPort;
import io.natrium.spi.plugin.PluginExecutors;
import io.natrium.system.monitor.ServerHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets operators change plugins: by requests and watched directories. Owned by the conductor. */
public final class PluginAccess {

  private static final Logger LOG = LoggerFactory.getLogger(PluginAccess.class);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final PluginService service;
  private final List<PluginDirectoryWatcher> watchers = new ArrayList<>();

  /** Begins to answer and to watch. */
  public PluginAccess(SystemPort port, ServerHeader header, PluginExecutors executors) {
    PluginControl host = port.plugins();
    service = PluginService.open(host, header, port.client(), executors.pool("plugins", 1));
    if (host.watchesDirectories()) {
      for (Path directory : host.directories()) {
        PluginDirectoryWatcher watcher =
            new PluginDirectoryWatcher(directory, host, LOOK_EVERY, GRACE);
        watcher.start(executors.threads("directory"));
        watchers.add(watcher);
        LOG.info("Watching {} for plugins", directory);
      }
    }
  }

  /** How far each watched directory has been followed. Thread: any. */
  public List<WatchReport> reports() {
    return watchers.stream().map(PluginDirectoryWatcher::report).toList();
  }

  public void close() {
    service.close();
    watchers.forEach(PluginDirectoryWatcher::close);
  }
}
