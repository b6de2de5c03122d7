package io.natrium.s3;

import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Opens stores by their options, and ends their threads. */
final class Stores implements AutoCloseable {
  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(8);

  /** Each option is {@code key=value}. */
  ArchiveStore open(String... options) throws IOException {
    Map<String, String> all = new HashMap<>();
    for (String option : options) {
      all.put(option.split("=", 2)[0], option.split("=", 2)[1]);
    }
    return new CommandOpener().open(all, workers).orElseThrow();
  }

  @Override
  public void close() {
    workers.shutdownNow();
  }
}
