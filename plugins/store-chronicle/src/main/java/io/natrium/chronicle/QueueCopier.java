package io.natrium.chronicle;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies one stream into its queue until it is stopped. Owner: its thread; any may stop or describe
 * it.
 */
@NullMarked
final class QueueCopier implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(QueueCopier.class);

  private static final long RETRY_MILLIS = 500;
  private static final long MAX_POLL_MILLIS = 250;
  private static final long FSYNC_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Failures in a row before a warning. A start or an election causes fewer. */
  private static final int QUIET_FAILURES = 10;

  private final PluginContext context;
  private final QueueOptions options;
  private final Function<Path, String> fileSystems;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private int failures;
  private String logged = "";
  private volatile String error = "";
  private volatile long sequence;
  private volatile long lag;

  QueueCopier(PluginContext context, QueueOptions options, Function<Path, String> fileSystems) {
    this.fileSystems = fileSystems;
    this.context = context;
    this.options = options;
  }

  void stop() {
    stopped.complete(null);
    stopping.countDown();
  }

  @Override
  public void run() {
    FileSystemProbe.flaw(options.directory())
        .ifPresent(flaw -> LOG.warn("{} does not suit a queue: {}", options.directory(), flaw));
    while (!stopped.isDone()) {
      try (StreamQueue queue = open()) {
        if (queue.cursor().sequence() < sequence) {
          LOG.warn(
              "The queue of {} has lost files and is written again. Restart its tailers",
              options.title());
        }
        sequence = queue.cursor().sequence();
        copy(queue);
      } catch (IOException | RuntimeException | InternalError | AssertionError | LinkageError e) {
        failures = QUIET_FAILURES;
        failed(e);
      }
    }
  }

  private StreamQueue open() throws IOException {
    Optional<String> danger = FileSystemProbe.flawOfType(fileSystems.apply(options.directory()));
    if (danger.isPresent() && !options.allowsUnsafe()) {
      throw new IOException(
          "%s; choose another dir, or accept that with %s: true"
              .formatted(danger.get(), QueueOptions.ALLOW_UNSAFE));
    }
    return new StreamQueue(options);
  }

  /** Only a failure of the queue is thrown, because opening that again reads its last file. */
  private void copy(StreamQueue queue) throws IOException {
    try (StreamReader reader =
        new StreamReader(
            () -> context.sessions().internal(options.account(), "Chronicle queue"),
            options.stream(),
            stopped)) {
      long poll = 1;
      long fsyncedAt = System.nanoTime();
      Cursor fsynced = Cursor.START;
      while (!stopped.isDone()) {
        StreamReader.Batch batch = read(reader, queue.cursor());
        if (batch != null) {
          queue.append(batch.documents(), batch.created());
          copied(batch, queue.cursor());
          poll = batch.documents().isEmpty() ? Math.min(MAX_POLL_MILLIS, poll + poll / 2 + 1) : 0;
          pause(poll);
        }
        if (!fsynced.equals(queue.cursor()) && System.nanoTime() - fsyncedAt >= FSYNC_NANOS) {
          queue.fsync();
          fsynced = queue.cursor();
          fsyncedAt = System.nanoTime();
        }
      }
    }
  }

  private StreamReader.@Nullable Batch read(StreamReader reader, Cursor cursor) {
    try {
      return reader.read(cursor);
    } catch (IOException | RuntimeException e) {
      reader.close(); // the account may have been replaced
      failed(e);
      return null;
    }
  }

  private void copied(StreamReader.Batch batch, Cursor cursor) {
    if (cursor.sequence() < sequence) {
      LOG.warn(
          "Stream {} was replaced or has gone back. Its queue marks that, and copies it from its start",
          options.title());
    }
    if (!logged.isEmpty()) {
      LOG.info("The queue of {} goes on", options.title());
    }
    sequence = cursor.sequence();
    lag = Math.max(0, batch.last() - cursor.sequence());
    failures = 0;
    logged = "";
    error = "";
  }

  private void failed(Throwable cause) {
    LOG.debug("The queue of {} has failed", options.title(), cause);
    error =
        cause.getClass() == IOException.class
            ? String.valueOf(cause.getMessage())
            : cause.toString();
    if (++failures > QUIET_FAILURES && !error.equals(logged) && !stopped.isDone()) {
      logged = error;
      LOG.warn("The queue of {} in {} waits: {}", options.title(), options.directory(), logged);
    }
    pause(RETRY_MILLIS);
  }

  private void pause(long millis) {
    try {
      stopping.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      stop(); // the flag stays clear, or it would close the file before its last fsync
    }
  }

  void describe(JsonOut out) {
    out.beginObject()
        .name("account")
        .value(options.account())
        .name("stream")
        .value(options.stream());
    out.name("dir").value(options.directory().toString());
    out.name("last_seq")
        .value(sequence)
        .name("lag")
        .value(lag)
        .optional("error", error)
        .endObject();
  }
}
