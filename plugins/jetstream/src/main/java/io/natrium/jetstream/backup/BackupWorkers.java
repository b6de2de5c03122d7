package io.natrium.jetstream.backup;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/** What backups and restores work with. Thread: any. */
public final class BackupWorkers {
  private final ScheduledExecutorService threads;
  private final Path folder;
  private final Map<Runnable, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

  /**
   * Makes the workers.
   *
   * @param threads run them, and may block
   * @param folder has the temporary files of restores
   */
  public BackupWorkers(ScheduledExecutorService threads, Path folder) {
    this.threads = threads;
    this.folder = folder;
  }

  public ScheduledExecutorService threads() {
    return threads;
  }

  public Path folder() {
    return folder;
  }

  /** Runs a backup or a restore. */
  public void run(Runnable transfer) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    running.put(transfer, ended);
    threads.execute(
        () -> {
          try {
            transfer.run();
          } finally {
            running.remove(transfer);
            ended.complete(null);
          }
        });
  }

  /** Completes when those that run or wait now have ended. */
  public CompletionStage<Void> whenIdle() {
    return CompletableFuture.allOf(running.values().toArray(CompletableFuture<?>[]::new));
  }
}
