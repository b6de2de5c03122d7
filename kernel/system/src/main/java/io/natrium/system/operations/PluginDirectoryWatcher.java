package io.natrium.system.operations;

import io.natrium.shared.system.PluginControl;
import io.natrium.shared.system.PluginControl.Outcome;
import io.natrium.shared.system.PluginControl.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
 * unloaded, unless that is a {@link DirectoryLoss}. It polls while files change, and otherwise
 * waits for {@link DirectoryEvents}. A jar counts only after it looked the same for several polls,
 * so one that is still being copied is left alone. A plugin whose jar is gone is reloaded from
 * another jar with its id, if there is one, so a new build may have a new name. What the host
 * refuses is tried again when the file changes or when another plugin was loaded.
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

  /** The operations that took too long to wait for. The next change of their plugin has to. */
  private final List<Operation> slow = new ArrayList<>();

  private final DirectoryLoss loss;

  /** What the missing jars of plugins looked like. */
  private final Map<Path, Stamp> vanished = new HashMap<>();

  /** The missing jars whose plugins run on. */
  private final Set<Path> lost = new HashSet<>();

  private volatile WatchReport report;

  private @Nullable Thread thread;
  private volatile boolean closed;

  /** What a file looked like; two equal stamps mean that it did not change in between. */
  private record Stamp(long size, long modified, @Nullable Object key) {

    boolean isSameBuild(@Nullable Stamp other) {
      return other != null && size == other.size && modified == other.modified;
    }

    /** Written out, because each start would have to generate it. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Stamp stamp && isSameBuild(stamp) && Objects.equals(key, stamp.key);
    }

    @Override
    public int hashCode() {
      return Objects.hash(size, modified, key);
    }
  }

  private enum State {
    /** The host works on the file. */
    BUSY,
    /** It was not taken in, and may be once other plugins have changed. */
    REFUSED,
    /** Only a change of the file is a reason to try it again. */
    TRIED
  }

  private static final class Seen {

    private @Nullable Stamp stamp;
    private int polls;
    private @Nullable Stamp handled;
    private State state = State.TRIED;
    private String id = "";
    private String error = "";

    boolean isSettled() {
      return state != State.BUSY && stamp != null && stamp.equals(handled);
    }
  }

  private record Operation(
      String id, CompletableFuture<Result> result, Seen file, State ifRefused) {

    /** Notes the result, if there is one yet. */
    boolean finish() {
      if (!result.isDone()) {
        return false;
      }
      Result end = result.join();
      LOG.debug("{}: {} {}", end.id(), end.outcome(), end.reason());
      file.state = end.outcome() == Outcome.REFUSED ? ifRefused : State.TRIED;
      file.error = end.reason();
      return true;
    }
  }

  public PluginDirectoryWatcher(
      Path directory, PluginControl host, Duration interval, Duration grace) {
    this.directory = directory.toAbsolutePath().normalize();
    this.host = Objects.requireNonNull(host, "host");
    this.interval = Objects.requireNonNull(interval, "interval");
    this.grace = Objects.requireNonNull(grace, "grace");
    loss = new DirectoryLoss(this.directory);
    report = new WatchReport(this.directory, List.of(), List.of());
  }

  /** Takes what is there as known, and begins to watch. Thread: any, also the conductor. */
  public synchronized void start(ThreadFactory threads) {
    adopt();
    thread = threads.newThread(this::watch);
    thread.start();
  }

  /** Takes what is there now as what the host has already seen. */
  public void adopt() {
    List<PluginControl.Status> plugins = host.plugins();
    look()
        .forEach(
            (jar, stamp) -> {
              Seen file = new Seen();
              file.stamp = stamp;
              file.polls = SAME_POLLS;
              file.handled = stamp;
              Optional<String> id = idOf(jar, plugins);
              file.id = id.orElseGet(() -> idIn(jar));
              file.state = id.isEmpty() ? State.REFUSED : State.TRIED;
              seen.put(jar, file);
            });
    publish();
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

  /** True if only an event can bring anything new. Subfolders and links change without one. */
  private boolean pollSafely() throws InterruptedException {
    try {
      poll();
    } catch (RuntimeException e) {
      LOG.warn("Watching {} failed, it goes on: {}", directory, e.toString());
      return false;
    }
    return slow.isEmpty()
        && Files.isDirectory(directory)
        && seen.values().stream().allMatch(Seen::isSettled)
        && seen.keySet().stream().noneMatch(Files::isSymbolicLink)
        && !hasSubfolder();
  }

  private boolean hasSubfolder() {
    File[] folders = directory.toFile().listFiles(File::isDirectory);
    return folders != null && folders.length > 0;
  }

  /** Looks once, and acts on what has settled. */
  public void poll() throws InterruptedException {
    slow.removeIf(Operation::finish);
    observe();
    boolean loaded = false;
    for (Map.Entry<Path, Seen> entry : seen.entrySet()) {
      Seen file = entry.getValue();
      if (file.stamp != null && file.polls >= SAME_POLLS && !file.isSettled() && !isBusy(file)) {
        loaded |= settle(entry.getKey(), file);
      }
    }
    // While jars keep vanishing, it is too early to say whether the whole directory goes.
    if (seen.values().stream().allMatch(file -> file.stamp != null)) {
      followMissingJars();
    }
    if (loaded) {
      retryRefused();
    }
    publish();
    host.reviewIgnoredFiles();
  }

  private void followMissingJars() throws InterruptedException {
    vanished.keySet().removeIf(jar -> idOf(jar).isEmpty());
    lost.removeIf(jar -> idOf(jar).isEmpty());
    List<PluginControl.Status> missing =
        host.plugins().stream()
            .filter(plugin -> hasLostItsJar(plugin) && !lost.contains(Path.of(plugin.source())))
            .toList();
    if (missing.isEmpty()) {
      loss.noteIntact();
      return;
    }
    List<PluginControl.Status> orphans =
        missing.stream()
            .filter(plugin -> seen.values().stream().noneMatch(file -> file.id.equals(plugin.id())))
            .toList();
    List<String> ids = orphans.stream().map(PluginControl.Status::id).toList();
    Optional<String> cause = ids.isEmpty() ? Optional.empty() : loss.cause(ids, !seen.isEmpty());
    if (cause.isPresent()) {
      orphans.forEach(plugin -> lost.add(Path.of(plugin.source())));
      LOG.warn("Plugins {} run on without their jars in {}: {}", ids, directory, cause.get());
    }
    for (PluginControl.Status plugin : missing) {
      if (!lost.contains(Path.of(plugin.source())) && !isBusy(plugin.id())) {
        replaceOrUnload(plugin.id());
      }
    }
  }

  /** Counts for how long each file has looked the same, and forgets those that stay away. */
  private void observe() {
    Map<Path, Stamp> present = look();
    present.keySet().forEach(jar -> seen.computeIfAbsent(jar, path -> new Seen()));
    seen.forEach(
        (jar, file) -> {
          Stamp stamp = present.get(jar);
          if (Objects.equals(stamp, file.stamp)) {
            file.polls++;
          } else {
            if (stamp == null && file.handled != null) {
              vanished.put(jar, file.handled);
            }
            file.stamp = stamp;
            file.polls = 1;
            file.id = stamp == null ? file.id : idIn(jar);
          }
        });
    seen.values().removeIf(file -> file.stamp == null && file.polls >= SAME_POLLS);
  }

  private boolean isBusy(Seen file) {
    return file.state == State.BUSY || isBusy(file.id);
  }

  private boolean isBusy(String id) {
    return slow.stream().anyMatch(operation -> operation.id().equals(id));
  }

  /** The state after the last poll. Thread: any. */
  public WatchReport report() {
    return report;
  }

  private void publish() {
    List<WatchReport.Jar> jars = new ArrayList<>();
    seen.forEach(
        (jar, file) -> {
          long modified = file.stamp == null ? 0 : file.stamp.modified();
          jars.add(
              new WatchReport.Jar(
                  String.valueOf(jar.getFileName()), modified, file.isSettled(), file.error));
        });
    report =
        new WatchReport(directory, List.copyOf(jars), slow.stream().map(Operation::id).toList());
  }

  private Map<Path, Stamp> look() {
    Map<Path, Stamp> present = new LinkedHashMap<>();
    if (!Files.isDirectory(directory)) {
      return present;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, this::isWatched)) {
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
    Stamp former = vanished.remove(jar);
    if (lost.remove(jar) && former != null && former.isSameBuild(file.stamp)) {
      file.handled = file.stamp; // a mount is back, and a reload would only drop connections
      return false;
    }
    Optional<String> id = idOf(jar);
    if (id.isPresent()) {
      return await(id.get(), host.reload(id.get(), grace), file, State.TRIED);
    }
    if (host.plugins().stream()
        .anyMatch(plugin -> plugin.id().equals(file.id) && isMissing(plugin.source()))) {
      return await(file.id, host.replace(file.id, jar, grace), file, State.TRIED);
    }
    return await(file.id, host.load(jar), file, State.REFUSED);
  }

  private boolean isMissing(String source) {
    Path jar = Path.of(source);
    return directory.equals(jar.getParent()) && Files.notExists(jar);
  }

  private boolean hasLostItsJar(PluginControl.Status plugin) {
    return !seen.containsKey(Path.of(plugin.source())) && isMissing(plugin.source());
  }

  /** A plugin whose successor fails runs on, as it does when a bad build overwrites its jar. */
  private void replaceOrUnload(String id) throws InterruptedException {
    List<Map.Entry<Path, Seen>> successors =
        seen.entrySet().stream().filter(entry -> entry.getValue().id.equals(id)).toList();
    if (successors.isEmpty()) {
      await(id, host.unload(id, grace), new Seen(), State.TRIED);
    }
    for (Map.Entry<Path, Seen> successor : successors) {
      Seen file = successor.getValue();
      if (mayRetry(file) && settle(successor.getKey(), file)) {
        return;
      }
    }
  }

  private boolean mayRetry(Seen file) {
    return file.state == State.REFUSED && file.isSettled() && !isBusy(file);
  }

  private void retryRefused() throws InterruptedException {
    for (Map.Entry<Path, Seen> entry : seen.entrySet()) {
      if (mayRetry(entry.getValue()) && idOf(entry.getKey()).isEmpty()) {
        settle(entry.getKey(), entry.getValue());
      }
    }
  }

  /** Waits a while for an operation; tells whether it is done as asked. */
  private boolean await(String id, CompletableFuture<Result> asked, Seen file, State ifRefused)
      throws InterruptedException {
    file.handled = file.stamp;
    file.state = State.BUSY;
    CompletableFuture<Result> result =
        asked.exceptionally(
            failure -> {
              LOG.warn("Plugin {} in {}: {}", id, directory, failure.toString());
              return new Result(id, Outcome.REFUSED, failure.toString(), List.of());
            });
    Operation operation = new Operation(id, result, file, ifRefused);
    try {
      Outcome outcome = result.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).outcome();
      operation.finish();
      return outcome == Outcome.DONE;
    } catch (TimeoutException late) {
      LOG.debug("Plugin {} takes long; the others do not wait for it", id);
      slow.add(operation);
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("a failure was not turned into a result", e);
    }
  }

  /** The plugin that a jar says it holds; empty if it cannot be read, which the host reports. */
  private String idIn(Path jar) {
    return host.pluginIn(jar).orElse("");
  }

  private boolean isWatched(Path file) {
    return file.toString().endsWith(".jar")
        || idOf(file).isPresent()
        || host.pluginIn(file).isPresent();
  }

  private Optional<String> idOf(Path jar) {
    return idOf(jar, host.plugins());
  }

  private static Optional<String> idOf(Path jar, List<PluginControl.Status> plugins) {
    return plugins.stream()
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
