package io.natrium.system.operations;

import io.natrium.spi.system.PluginControl;
import io.natrium.spi.system.PluginControl.Outcome;
import io.natrium.spi.system.PluginControl.Result;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a plugins directory: a new jar is loaded, a changed one reloaded, one that is gone
 * unloaded. It polls while files change, and otherwise waits for {@link DirectoryEvents}. A jar
 * counts only after it looked the same for several polls, so one that is still being copied is left
 * alone. What the host refuses is tried again when the file changes or when another plugin was
 * loaded.
 *
 * <p>Owner: its own thread. It waits for each operation of the host, but not long for a plugin that
 * hangs, so that other jars get their turn. Off until {@link #start}.
 */
public final class PluginDirectoryWatcher implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PluginDirectoryWatcher.class);
  private static final int SAME_POLLS = 2;
  private static final long END_MILLIS = 2_000;
  private static final long PATIENCE_MILLIS = 2_000;

  private final Path directory;
  private final PluginControl host;
  private final Duration interval;
  private final Duration grace;
  private final Map<Path, Seen> seen = new LinkedHashMap<>();

  /** True if the last poll left out a jar with which the host was busy. */
  private boolean passedOver;

  private @Nullable Thread thread;
  private volatile boolean closed;

  /** What a file looked like; two equal stamps mean that it did not change in between. */
  private record Stamp(long size, long modified, @Nullable Object key) {}

  private static final class Seen {

    private @Nullable Stamp stamp;
    private int polls;
    private @Nullable Stamp handled;
    private boolean refused;
    private @Nullable CompletableFuture<Result> operation;

    /** Whether the host is still busy with it, so that its next change has to wait. */
    boolean isBusy() {
      return operation != null && !operation.isDone();
    }
  }

  public PluginDirectoryWatcher(
      Path directory, PluginControl host, Duration interval, Duration grace) {
    this.directory = directory.toAbsolutePath().normalize();
    this.host = Objects.requireNonNull(host, "host");
    this.interval = Objects.requireNonNull(interval, "interval");
    this.grace = Objects.requireNonNull(grace, "grace");
  }

  /** Takes what is there as known, and begins to watch. Thread: any, also the conductor. */
  public synchronized void start(ThreadFactory threads) {
    adopt();
    thread = threads.newThread(this::watch);
    thread.start();
  }

  /** Takes what is there now as what the host has already seen. */
  public void adopt() {
    look()
        .forEach(
            (jar, stamp) -> {
              Seen file = new Seen();
              file.stamp = stamp;
              file.polls = SAME_POLLS;
              file.handled = stamp;
              file.refused = idOf(jar).isEmpty();
              seen.put(jar, file);
            });
  }

  private void watch() {
    try (DirectoryEvents events = new DirectoryEvents(directory)) {
      boolean quiet = false;
      while (!closed) {
        // Also an event is followed by a pause, since other files there may change all the time.
        boolean waited = quiet && events.await();
        TimeUnit.NANOSECONDS.sleep(interval.toNanos() / (waited ? 2 : 1));
        quiet = pollSafely();
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  /** True if only an event can bring anything new. The target of a link changes without one. */
  private boolean pollSafely() throws InterruptedException {
    try {
      poll();
    } catch (RuntimeException e) {
      LOG.warn("Watching {} failed, it goes on: {}", directory, e.toString());
      return false;
    }
    return !passedOver
        && Files.isDirectory(directory)
        && seen.values().stream().allMatch(file -> file.polls >= SAME_POLLS)
        && seen.keySet().stream().noneMatch(Files::isSymbolicLink);
  }

  /** Looks once, and acts on what has settled. */
  public void poll() throws InterruptedException {
    Map<Path, Stamp> present = look();
    Set<Path> all = new LinkedHashSet<>(seen.keySet());
    all.addAll(present.keySet());
    boolean loaded = false;
    passedOver = false;
    for (Path jar : all) {
      Seen file = seen.computeIfAbsent(jar, path -> new Seen());
      if (file.isBusy()) {
        passedOver = true;
        continue;
      }
      Stamp stamp = present.get(jar);
      if (Objects.equals(stamp, file.stamp)) {
        file.polls++;
      } else {
        file.stamp = stamp;
        file.polls = 1;
      }
      if (file.polls >= SAME_POLLS && !Objects.equals(stamp, file.handled)) {
        loaded |= settle(jar, file);
      } else if (stamp == null && file.handled == null && file.polls >= SAME_POLLS) {
        seen.remove(jar);
      }
    }
    if (loaded) {
      retryRefused();
    }
  }

  private Map<Path, Stamp> look() {
    Map<Path, Stamp> present = new LinkedHashMap<>();
    if (!Files.isDirectory(directory)) {
      return present;
    }
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory, file -> file.toString().endsWith(".jar"))) {
      for (Path file : files) {
        stamp(file).ifPresent(stamp -> present.put(file, stamp));
      }
    } catch (IOException e) {
      LOG.warn("The plugins directory {} cannot be read: {}", directory, e.toString());
      // nothing can be said of the files, so nothing is unloaded
      seen.forEach((jar, file) -> present.put(jar, file.stamp));
    }
    return present;
  }

  private static Optional<Stamp> stamp(Path file) {
    try {
      BasicFileAttributes facts = Files.readAttributes(file, BasicFileAttributes.class);
      return facts.isRegularFile()
          ? Optional.of(
              new Stamp(facts.size(), facts.lastModifiedTime().toMillis(), facts.fileKey()))
          : Optional.empty();
    } catch (IOException e) {
      LOG.debug("{} cannot be looked at: {}", file, e.toString());
      return Optional.empty();
    }
  }

  /** Acts on a file that changed and has settled; tells whether a plugin came. */
  private boolean settle(Path jar, Seen file) throws InterruptedException {
    file.handled = file.stamp;
    Optional<String> id = idOf(jar);
    if (file.stamp == null) {
      if (id.isPresent()) {
        outcome(jar, file, host.unload(id.get(), grace));
      }
      seen.remove(jar);
      return false;
    }
    Result result =
        outcome(jar, file, id.isPresent() ? host.reload(id.get(), grace) : host.load(jar));
    file.refused = result.outcome() == Outcome.REFUSED && id.isEmpty();
    return result.outcome() == Outcome.DONE;
  }

  private void retryRefused() throws InterruptedException {
    for (Map.Entry<Path, Seen> entry : Map.copyOf(seen).entrySet()) {
      Seen file = entry.getValue();
      if (file.refused && file.stamp != null && Objects.equals(file.stamp, file.handled)) {
        Result result = outcome(entry.getKey(), file, host.load(entry.getKey()));
        file.refused = result.outcome() == Outcome.REFUSED;
      }
    }
  }

  private Result outcome(Path jar, Seen file, CompletableFuture<Result> operation)
      throws InterruptedException {
    file.operation = operation;
    try {
      Result result = operation.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
      LOG.debug("{}: {} {}", jar, result.outcome(), result.reason());
      return result;
    } catch (TimeoutException slow) {
      LOG.debug("{}: its plugin takes long; the others do not wait for it", jar);
      return new Result(jar.toString(), Outcome.FAILED, "it takes long", List.of());
    } catch (ExecutionException e) {
      String reason = String.valueOf(e.getCause());
      LOG.warn("{}: {}", jar, reason);
      return new Result(jar.toString(), Outcome.REFUSED, reason, List.of());
    }
  }

  private Optional<String> idOf(Path jar) {
    return host.plugins().stream()
        .filter(plugin -> plugin.source().equals(jar.toString()))
        .map(PluginControl.Status::id)
        .findFirst();
  }

  /** Ends the watch, and waits for its thread, which lets go of an operation under way. */
  @Override
  public synchronized void close() {
    closed = true;
    if (thread == null) {
      return;
    }
    thread.interrupt();
    try {
      thread.join(END_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    thread = null;
  }
}
