package io.natrium.chronicle;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the queue of the next segment ahead and closes that of the last one, on a worker. Each
 * takes milliseconds, for which all streams of a shard would wait. Owner: that of the journal.
 */
@NullMarked
final class Queues {
  private static final Logger LOG = LoggerFactory.getLogger(Queues.class);

  /** For the last, the current and the next queue. */
  private static final int FOLDERS = 3;

  private final Path directory;
  private final Executor worker;
  private @Nullable BackgroundTask<ChronicleSegment> next;
  private @Nullable BackgroundTask<?> closing;
  private long begun;

  /** Deletes what an earlier process has left in a directory, and uses it for its queues. */
  Queues(Path directory, Executor worker) throws IOException {
    this.directory = directory;
    this.worker = worker;
    Folders.clear(directory);
  }

  private Path nextFolder() {
    return directory.resolve(Long.toString(begun % FOLDERS));
  }

  /** Has the queue for the next {@link #begin} built. */
  void buildAhead() {
    if (next == null) {
      Path folder = nextFolder();
      next = new BackgroundTask<>(worker, () -> ChronicleSegment.build(folder, 0));
    }
  }

  /** Begins a segment in a new file, with room for a batch of some bytes. */
  ChronicleSegment begin(Path file, int batch) throws IOException {
    ChronicleSegment segment = takeNext();
    if (segment != null && !segment.takes(batch)) {
      discard(segment);
      segment = null;
    }
    if (segment == null) {
      segment = ChronicleSegment.build(nextFolder(), batch);
    }
    try {
      segment.link(file);
    } catch (IOException e) {
      discard(segment);
      throw e;
    }
    begun++;
    return segment;
  }

  private @Nullable ChronicleSegment takeNext() {
    BackgroundTask<ChronicleSegment> task = next;
    next = null;
    return task == null ? null : task.finish();
  }

  /** Closes the queue of a segment that is complete. */
  void end(ChronicleSegment full) throws IOException {
    finishClosing();
    if (full.hasAmpleSpace()) {
      closing =
          new BackgroundTask<>(
              worker,
              () -> {
                discard(full);
                return full;
              });
    } else {
      full.close();
    }
  }

  private void finishClosing() {
    BackgroundTask<?> task = closing;
    closing = null;
    if (task != null) {
      task.finish();
    }
  }

  /** A failure costs only space, until the folder is used again and the segment deleted. */
  private static void discard(ChronicleSegment segment) {
    try {
      segment.close();
    } catch (IOException | RuntimeException e) {
      LOG.warn("Cannot close the queue of a segment: {}", e.toString());
    }
  }

  /** Waits for the worker, and deletes all queues. The current one has ended. */
  void close() throws IOException {
    finishClosing();
    ChronicleSegment unused = takeNext();
    if (unused != null) {
      discard(unused);
    }
    if (begun > 0) {
      begun = 0; // another journal may have the directory by the next call
      Folders.clear(directory);
    }
  }
}
