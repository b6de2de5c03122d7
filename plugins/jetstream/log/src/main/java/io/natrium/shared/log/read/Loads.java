package io.natrium.shared.log.read;

import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.files.BlockCache;
import io.natrium.shared.log.task.Timers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The reads that run on reader threads or wait for one. Owner: the log's thread. */
public final class Loads {

  /** Reads on a reader thread, and returns what puts the result into the cache on the owner's. */
  interface Read {
    Runnable run() throws IOException;
  }

  /** Older failures are not reported any more: their readers have gone. */
  private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long RETRY_MILLIS = 250;

  /** A part of a segment or chunk. Generating its methods would cost the first delivery 10 ms. */
  private record Key(Object source, int part) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && source.equals(key.source) && part == key.part;
    }

    @Override
    public int hashCode() {
      return 31 * source.hashCode() + part;
    }
  }

  private record Failure(IOException cause, long time) {}

  private record Load(long number, List<Key> keys, long bytes, Read read, List<Runnable> waiting) {}

  private final Timers timers;
  private final Executor readers;

  private final BlockCache cache;

  private final Map<Key, Load> loads = new LinkedHashMap<>();
  private final Map<Key, Failure> failures = new HashMap<>();
  private final ArrayDeque<Load> queued = new ArrayDeque<>();
  private long bytesInFlight;
  private long begun;

  public Loads(Timers timers, Executor readers, BlockCache cache) {
    this.timers = timers;
    this.readers = readers;
    this.cache = cache;
  }

  /** What is loaded at once must not evict itself before it is read. */
  private long maxBytesInFlight() {
    return cache.capacity() / 4;
  }

  /**
   * Loads a part unless that is under way.
   *
   * @return true if its last load has failed, which {@link #throwIfFailed} reports; nothing is
   *     loaded then
   */
  boolean await(Object source, int part, long bytes, Read read, Runnable whenLoaded) {
    Key key = new Key(source, part);
    forgetOldFailures();
    if (failures.containsKey(key)) {
      return true;
    }
    if (!loads.containsKey(key)) {
      add(new Load(++begun, List.of(key), bytes, read, new ArrayList<>(1)));
    }
    loads.get(key).waiting().add(whenLoaded);
    return false;
  }

  void retryLater(Runnable task) {
    timers.later(RETRY_MILLIS, () -> timers.callBack(task));
  }

  /** See {@link RecordLog#oldestLoad}. */
  long oldest() {
    return loads.values().stream()
        .filter(load -> !load.waiting().isEmpty())
        .mapToLong(Load::number)
        .findFirst()
        .orElse(0);
  }

  boolean isLoading(Object source, int part) {
    return loads.containsKey(new Key(source, part));
  }

  /** Loads parts that nobody waits for yet, unless the readers are busy. */
  void readAhead(Object source, int from, int to, long bytes, Read read) {
    if (from < to && queued.isEmpty() && bytesInFlight + bytes <= maxBytesInFlight()) {
      List<Key> keys = IntStream.range(from, to).mapToObj(part -> new Key(source, part)).toList();
      add(new Load(++begun, keys, bytes, read, new ArrayList<>(1)));
    }
  }

  /** Reports once that the last load of a part has failed. */
  void throwIfFailed(Object source, int part) throws IOException {
    forgetOldFailures();
    Failure failure = failures.remove(new Key(source, part));
    if (failure != null) {
      throw failure.cause();
    }
  }

  private void forgetOldFailures() {
    if (!failures.isEmpty()) {
      long now = timers.now();
      failures.values().removeIf(failure -> now - failure.time() > FAILURE_NANOS);
    }
  }

  private void add(Load load) {
    load.keys().forEach(key -> loads.put(key, load));
    queued.add(load);
    start();
  }

  private void start() {
    while (!queued.isEmpty() && bytesInFlight < maxBytesInFlight()) {
      Load load = queued.remove();
      bytesInFlight += load.bytes();
      try {
        readers.execute(() -> read(load));
      } catch (RejectedExecutionException e) {
        timers.soon(() -> end(load, () -> fail(load, new IOException("The server ends", e))));
      }
    }
  }

  /** On a reader thread. */
  private void read(Load load) {
    Runnable result;
    try {
      result = load.read().run();
    } catch (IOException e) {
      result = () -> fail(load, e);
    } catch (RuntimeException | Error e) {
      result = () -> fail(load, new IOException(e)); // a read changes nothing, so only it fails
    }
    Runnable install = result;
    timers.soon(() -> end(load, install));
  }

  /** A run that was read ahead may have failed in another part than the one that is wanted. */
  private void fail(Load load, IOException cause) {
    if (load.keys().size() == 1 && !load.waiting().isEmpty()) {
      failures.put(load.keys().get(0), new Failure(cause, timers.now()));
    }
  }

  private void end(Load load, Runnable install) {
    load.keys().forEach(loads::remove);
    bytesInFlight -= load.bytes();
    install.run();
    start();
    load.waiting().forEach(timers::callBack); // each apart, so that one that fails strands no other
  }
}
