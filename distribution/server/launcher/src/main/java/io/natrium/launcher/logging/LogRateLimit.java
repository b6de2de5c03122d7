package io.natrium.launcher.logging;

import io.natrium.spi.time.TokenBucket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the rate of each kind of line, so that clients can neither fill the disk nor bury other
 * lines. A kind may write ten seconds' worth at once. What is dropped is counted in a later line.
 * Thread: any.
 */
final class LogRateLimit {

  private static final long SECOND = 1_000_000_000;
  private static final long BURST = 10 * SECOND;
  private static final int MAX_KINDS = 1024;

  /** The lines of one statement in the code; {@code topic} tells the uses of a shared one apart. */
  record Kind(String logger, String pattern, String topic) {

    // The generated methods would add 10 ms to a start, for the JDK's code generator.
    @Override
    public boolean equals(Object other) {
      return other instanceof Kind kind
          && Objects.equals(logger, kind.logger)
          && Objects.equals(pattern, kind.pattern)
          && Objects.equals(topic, kind.topic);
    }

    @Override
    public int hashCode() {
      return Objects.hash(logger, pattern, topic);
    }
  }

  private record Dropped(LogLevel level, String first, long count) {}

  private final LongSupplier nanoTime;
  private final Executor later;
  private final BiConsumer<LogLevel, String> log;

  // guarded by this
  private final Map<Kind, TokenBucket> buckets = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<Kind, Dropped> dropped = new LinkedHashMap<>();
  private int perSecond;

  /**
   * Makes one that admits every line.
   *
   * @param later runs the report of dropped lines after a while
   * @param log takes that report
   */
  LogRateLimit(LongSupplier nanoTime, Executor later, BiConsumer<LogLevel, String> log) {
    this.nanoTime = nanoTime;
    this.later = later;
    this.log = log;
  }

  /** Begins anew with a rate, 0 for no limit. */
  synchronized void reset(int linesPerSecond) {
    perSecond = linesPerSecond;
    buckets.clear();
  }

  /** Whether a line is to be written. Its text is needed only for the first that is not. */
  boolean admits(Kind kind, LogLevel level, Supplier<String> text) {
    synchronized (this) {
      if (perSecond <= 0 || take(kind)) {
        return true;
      }
      Dropped known = dropped.get(kind);
      if (known != null) {
        dropped.put(kind, new Dropped(level, known.first(), known.count() + 1));
        return false;
      }
    }
    // Outside the lock, because it calls toString of the arguments.
    noteFirst(kind, new Dropped(level, text.get(), 1));
    return false;
  }

  private boolean take(Kind kind) {
    long now = nanoTime.getAsLong();
    TokenBucket bucket = buckets.get(kind);
    if (bucket == null) { // without a lambda, which would cost time at the start
      bucket = new TokenBucket(now);
      buckets.put(kind, bucket);
      if (buckets.size() > MAX_KINDS) {
        buckets.remove(buckets.keySet().iterator().next());
      }
    }
    return bucket.tryTake(TokenBucket.cost(1, perSecond), BURST, now);
  }

  private synchronized void noteFirst(Kind kind, Dropped line) {
    if (dropped.isEmpty()) {
      later.execute(this::report);
    }
    dropped.merge(
        kind, line, (one, other) -> new Dropped(one.level(), one.first(), one.count() + 1));
  }

  /** Writes how many lines were dropped since the last report. */
  void report() {
    List<Dropped> all;
    synchronized (this) {
      all = new ArrayList<>(dropped.values());
      dropped.clear();
    }
    for (Dropped each : all) {
      log.accept(
          each.level(), "Suppressed " + each.count() + " lines like this one: " + each.first());
    }
  }
}
