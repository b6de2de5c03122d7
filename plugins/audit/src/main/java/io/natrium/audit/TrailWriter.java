package io.natrium.audit;

import io.natrium.spi.session.Sessions;
import io.natrium.spi.time.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the backlog, and tries again until it is stored. Before its first record it looks for the
 * end of the server's former run. Owner: the thread that calls {@link #step}.
 */
final class TrailWriter {

  /** What the last stored record of this server says about a loss. */
  enum Check {
    /** Nothing: the former run has handed over, or the check is done. */
    NONE,
    /** Any record proves a crash, because a stop would have left a file. */
    ANY_RECORD,
    /** The server has no directory, so only the record of its stop can rule out a crash. */
    NO_STOP
  }

  private static final Logger LOG = LoggerFactory.getLogger(TrailWriter.class);
  private static final int BATCH = 256;
  private static final long WARN_AFTER_MILLIS = 10_000;
  private static final long LOSS_RECORD_MILLIS = 1_000;

  private final Sessions sessions;
  private final Supplier<AuditOptions> options;
  private final BooleanSupplier isClustered;
  private final RecordFormat format;
  private final Backlog backlog;
  private final Recorder recorder;
  private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
  private final long started;
  private volatile Check check;
  private volatile boolean isEnded;
  private volatile String problem = "";
  private @Nullable TrailStream stream;
  private boolean hasWarned;
  private long lastLossRecord;

  TrailWriter(
      Sessions sessions,
      Supplier<AuditOptions> options,
      BooleanSupplier isClustered,
      RecordFormat format,
      Backlog backlog,
      Recorder recorder,
      Check check) {
    this.sessions = sessions;
    this.options = options;
    this.isClustered = isClustered;
    this.format = format;
    this.backlog = backlog;
    this.recorder = recorder;
    this.check = check;
    started = format.now();
  }

  /** Stores what waits, unless it is too early for another attempt. Blocks. */
  void step() {
    if (!backoff.isDue(System.nanoTime())) {
      return;
    }
    try {
      recordLosses();
      while (!isEnded && backlog.size() > 0) {
        TrailStream open = open();
        long intervalStart = recorder.intervalStart(); // first: a flush moves sums to the backlog
        open.store(
            backlog.first(BATCH), Math.min(intervalStart, backlog.oldest()), backlog::stored);
        succeeded();
        recordLosses();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException failure) {
      failed(failure);
    }
  }

  private TrailStream open() throws IOException, InterruptedException {
    AuditOptions now = options.get();
    if (stream != null && stream.follows(now)) {
      return stream;
    }
    closeStream();
    TrailStream opened = new TrailStream(sessions, now);
    stream = opened;
    opened.ensure(isClustered.getAsBoolean());
    if (check != Check.NONE) {
      opened
          .last(format.ownSubjects())
          .filter(last -> check == Check.ANY_RECORD || !last.isStop())
          .ifPresent(this::recordCrash);
      check = Check.NONE;
    }
    return opened;
  }

  private void recordCrash(TrailStream.Last last) {
    LOG.warn(
        "The audit trail may lack events since {}, because the server did not stop in order",
        Instant.ofEpochMilli(last.completeUntil()));
    backlog.recordCrash(last.completeUntil(), started);
  }

  /** While nothing is stored the losses add up, so that their records do not fill the heap. */
  private void recordLosses() {
    long now = format.now();
    if (!backoff.hasFailed() && Math.abs(now - lastLossRecord) >= LOSS_RECORD_MILLIS) {
      long count = backlog.recordLosses();
      if (count > 0) {
        lastLossRecord = now;
        LOG.warn("The audit trail has lost {} events for lack of room", count);
      }
    }
  }

  private void succeeded() {
    if (hasWarned) {
      LOG.info("The audit trail is stored again");
    }
    hasWarned = false;
    problem = "";
    backoff.reset();
  }

  private void failed(Exception failure) {
    problem = Objects.toString(failure.getMessage(), failure.toString());
    backoff.fail(System.nanoTime());
    closeStream(); // the next attempt creates a stream that was deleted
    if (!hasWarned && !isEnded && format.now() - backlog.oldest() > WARN_AFTER_MILLIS) {
      hasWarned = true;
      AuditOptions now = options.get();
      LOG.warn(
          "The audit trail cannot be stored in '{} > {}', and its records wait: {}",
          now.account(),
          now.stream(),
          problem);
    }
  }

  private void closeStream() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  /** Begins no further batch. Thread: any. */
  void end() {
    isEnded = true;
  }

  /** The check that is still to do. Thread: any. */
  Check check() {
    return check;
  }

  /** Why the last attempt has failed; empty if it has not. Thread: any. */
  String problem() {
    return problem;
  }
}
