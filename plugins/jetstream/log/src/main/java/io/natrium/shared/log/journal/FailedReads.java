package io.natrium.shared.log.journal;

import io.natrium.shared.log.FailureText;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The places in journals whose last read has failed, one for each segment. A place is forgotten
 * once a read of it succeeds or its segment is gone. Thread: any.
 */
final class FailedReads {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");
  private static final long LOG_INTERVAL = TimeUnit.SECONDS.toNanos(10);
  private static final int SLICE = 256 << 10;

  private record Key(Journal journal, int segment) {}

  private record Failure(Path directory, long position, int length, String cause) {}

  private final Map<Key, Failure> failures = new ConcurrentHashMap<>();

  /** No failure is logged before this {@code System.nanoTime()}. */
  private final AtomicLong silentUntil = new AtomicLong(System.nanoTime());

  /** Notes a failed read, and returns an exception that says where it has failed. */
  IOException add(Journal journal, Path directory, long position, int length, Throwable cause) {
    Failure failure = new Failure(directory, position, length, FailureText.of(cause));
    failures.put(new Key(journal, Journal.segment(position)), failure);
    long now = System.nanoTime();
    long until = silentUntil.get();
    if (now - until >= 0 && silentUntil.compareAndSet(until, now + LOG_INTERVAL)) {
      LOG.error("JetStream {}. Nothing is skipped or deleted because of that", text(failure));
    }
    return new IOException("JetStream " + text(failure), cause);
  }

  /** Forgets the failures of a journal that is closed. */
  void forget(Journal journal) {
    failures.keySet().removeIf(key -> key.journal() == journal);
  }

  /** Repeats the failed reads until one fails again, and describes that one. Blocks. */
  Optional<String> retry() {
    for (Map.Entry<Key, Failure> each : Map.copyOf(failures).entrySet()) {
      Failure failure = each.getValue();
      try {
        read(each.getKey().journal(), failure);
        failures.remove(each.getKey(), failure);
      } catch (IOException | RuntimeException e) {
        return Optional.of(
            text(
                new Failure(
                    failure.directory(), failure.position(), failure.length(), FailureText.of(e))));
      }
    }
    return Optional.empty();
  }

  private static void read(Journal journal, Failure failure) throws IOException {
    ByteBuffer slice = ByteBuffer.allocate(Math.min(SLICE, failure.length()));
    for (int done = 0; done < failure.length(); done += SLICE) {
      journal.read(
          failure.position() + done, slice.clear().limit(Math.min(SLICE, failure.length() - done)));
    }
  }

  private static String text(Failure failure) {
    return "cannot read segment %d of %s at offset %d: %s"
        .formatted(
            Journal.segment(failure.position()),
            failure.directory(),
            Journal.offset(failure.position()),
            failure.cause());
  }
}
