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

  /** Null until the queue's files have been read. */
  private volatile @Nullable Cursor position;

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
    FileSystemProbe.flaw(options.directory(), fileSystems.apply(options.directory()))
        .ifPresent(flaw -> LOG.warn("{} does not suit a queue: {}", options.directory(), flaw));
    try (StreamReader reader =
        new StreamReader(
            () -> context.sessions().internal(options.account(), "Chronicle queue"),
            options.stream(),
            stopped)) {
      while (!stopped.isDone()) {
        try (StreamQueue queue = open()) {
          if (queue.cursor().sequence() < sequence()) {
            LOG.warn(
                "The queue of {} has lost files and is written again. Restart its tailers",
                options.title());
          }
          position = queue.cursor();
          copy(reader, queue);
        } catch (IOException | RuntimeException | InternalError | AssertionError | LinkageError e) {
          failures = QUIET_FAILURES;
          failed(e);
          measureLag(reader);
          pause(RETRY_MILLIS);
        }
      }
    }
  }

  private long sequence() {
    Cursor known = position;
    return known == null ? 0 : known.sequence();
  }

  /** A local disk that copies on write only gets the warning, and the guard of free space. */
  private StreamQueue open() throws IOException {
    String type = fileSystems.apply(options.directory());
    Optional<String> danger = FileSystemProbe.flawOfType(type);
    if (danger.isPresent() && !FileSystemProbe.copiesOnWrite(type) && !options.allowsUnsafe()) {
      throw new IOException(
          "%s; choose another dir, or accept that with %s: true"
              .formatted(danger.get(), QueueOptions.ALLOW_UNSAFE));
    }
    return new StreamQueue(options);
  }

  /** Follows the stream while the queue cannot be written. */
  private void measureLag(StreamReader reader) {
    Cursor known = position;
    if (known == null) {
      try {
        known = QueueDirectory.position(options);
      } catch (IOException | RuntimeException | LinkageError unreadable) {
        LOG.debug("The queue of {} counts as empty", options.title(), unreadable);
        known = Cursor.START;
      }
      position = known;
    }
    try {
      lag = reader.lag(known);
    } catch (IOException | RuntimeException e) {
      reader.close(); // the account may have been replaced
      LOG.debug("The lag of the queue of {} is not known now", options.title(), e);
    }
  }

  /** Only a failure of the queue is thrown, because opening that again reads its last file. */
  private void copy(StreamReader reader, StreamQueue queue) throws IOException {
    try {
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
    } finally {
      position = queue.cursor(); // a failed batch may be written in part
    }
  }

  private StreamReader.@Nullable Batch read(StreamReader reader, Cursor cursor) {
    try {
      return reader.read(cursor);
    } catch (IOException | RuntimeException e) {
      reader.close(); // the account may have been replaced
      failed(e);
      pause(RETRY_MILLIS);
      return null;
    }
  }

  private void copied(StreamReader.Batch batch, Cursor cursor) {
    if (cursor.sequence() < sequence()) {
      LOG.warn(
          "Stream {} was replaced or has gone back. Its queue marks that, and copies it from its start",
          options.title());
    }
    if (!logged.isEmpty()) {
      LOG.info("The queue of {} goes on", options.title());
    }
    position = cursor;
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
        .value(sequence())
        .name("lag")
        .value(lag)
        .optional("error", error)
        .endObject();
  }
}
