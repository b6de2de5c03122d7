package io.natrium.s3;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Opens stores by their options, and ends their threads. */
final class Stores implements AutoCloseable {
  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(8);
  private final ExecutorService downloader = Executors.newSingleThreadExecutor();

  /** Each option is {@code key=value}. */
  ArchiveStore open(String... options) throws IOException {
    Map<String, String> all = new HashMap<>();
    for (String option : options) {
      all.put(option.split("=", 2)[0], option.split("=", 2)[1]);
    }
    return new CommandOpener().open(all, workers).orElseThrow();
  }

  /** Requests with one thread for downloads. */
  Requests requests(Duration baseLimit) {
    return new Requests(downloader, workers, workers, baseLimit);
  }

  static <T> T await(CompletionStage<T> request) throws Exception {
    return request.toCompletableFuture().get();
  }

  static String failure(CompletionStage<?> request) {
    return assertThrows(ExecutionException.class, () -> await(request)).getCause().getMessage();
  }

  @Override
  public void close() {
    workers.shutdownNow();
    downloader.shutdownNow();
  }
}
