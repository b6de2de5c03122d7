package io.natrium.launcher.cache;

import io.natrium.kernel.plugin.pf4j.JarSigners;
import io.natrium.launcher.os.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the class archive up to date. The start script names the file ({@code natrium.cache}) and
 * uses it if it is there; this class compares its key and, if it does not fit, has the start script
 * make a new one in a child process of low priority, which outlives this one if need be. The child
 * writes aside and renames, so a start never sees half a file. Thread: any.
 */
public final class ClassCache {
  /** The exit status of a child that has not got the lock. */
  private static final int LOCKED = 75;

  /** The check of an archive reads every plugin jar, so it waits for the first clients. */
  private static final Duration FIRST_CLIENTS = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(ClassCache.class);

  private final Path home;
  private final Path cache;
  private final TrainingLock lock;

  private ClassCache(Path home, Path cache) {
    this.home = home;
    this.cache = cache;
    lock = TrainingLock.beside(cache);
  }

  /** The archive of this installation; empty if the start script wants none. */
  public static Optional<ClassCache> ofInstallation() {
    String file = System.getProperty("natrium.cache", "");
    String home = System.getProperty("natrium.home");
    return file.isEmpty() || home == null || Training.wanted()
        ? Optional.empty()
        : Optional.of(new ClassCache(Path.of(home), Path.of(file)));
  }

  /**
   * Makes the archive unless it is up to date. Blocks for some seconds, also while another process
   * makes it.
   *
   * @return the file of the archive
   * @throws IOException if there is no archive afterwards
   */
  public Path make() throws IOException {
    refresh();
    lock.await(); // the smaller archive comes second
    if (!isCurrent(CacheKey.of(home))) {
      throw new IOException(cache + " was not made: memory or disk is short");
    }
    return cache;
  }

  /** Begins to look after the archive beside a running server. Does not block. */
  public void refreshInBackground() {
    Thread thread =
        new Thread("natrium-class-cache") {
          @Override
          public void run() {
            refreshBesideServer();
          }
        };
    thread.setDaemon(true);
    thread.setPriority(Thread.MIN_PRIORITY);
    thread.start();
  }

  private void refreshBesideServer() {
    try {
      PluginCopies.hold();
      boolean exists = Files.exists(cache);
      if (exists) {
        Thread.sleep(FIRST_CLIENTS.toMillis());
      }
      Optional<String> lack = TrainingRoom.ofThisMachine().lack(TrainingRoom.freeBytes(cache));
      if (lack.isPresent()) {
        if (!exists) {
          LOG.warn("Starts are slow without a class cache: {}", lack.get());
        }
        return;
      }
      refresh();
    } catch (IOException e) {
      LOG.debug("No class cache: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Blocks until the archive is up to date or its training has failed. */
  private void refresh() throws IOException {
    Path plugins = home.resolve("plugins");
    while (true) {
      String key = CacheKey.of(home);
      PluginCopies copies = new PluginCopies(cache, key);
      if (isCurrent(key) && !copies.areMissing(plugins)) {
        copies.removeOthers();
        return;
      }
      if (!lock.isHeld()) {
        Files.createDirectories(cache.getParent());
        copies.make(plugins);
        LOG.debug("Making the class cache {}", cache);
        if (ExitStatus.of(startChild(key)) != LOCKED || !lock.isHeld()) {
          return;
        }
      }
      lock.await();
    }
  }

  private boolean isCurrent(String key) throws IOException {
    Path keyFile = cache.resolveSibling(cache.getFileName() + ".key");
    return Files.exists(cache)
        && Files.exists(keyFile)
        && Files.readString(keyFile).strip().equals(key + " " + Files.size(cache));
  }

  private Process startChild(String key) throws IOException {
    Path script = home.resolve("bin").resolve("nats-server");
    ProcessBuilder child =
        new ProcessBuilder(
            "/bin/sh",
            "-c",
            "command -v nice >/dev/null && exec nice -n 19 /bin/sh \"$@\"; exec /bin/sh \"$@\"",
            "sh",
            script.toString(),
            "-a", // as an example of flags: the training has its own server anyway
            "127.0.0.1",
            "-p",
            "-1");
    Map<String, String> environment = child.environment();
    environment.keySet().removeIf(name -> name.startsWith("NATRIUM_ARG_"));
    environment.put("NATRIUM_TRAIN", cache.toString());
    environment.put("NATRIUM_TRAIN_KEY", key);
    environment.put("NATRIUM_TRAIN_FROM", System.getProperty("user.dir")); // for relative @files

    environment.put(
        "TMPDIR", Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath().toString());
    String signers = System.getProperty(JarSigners.PROPERTY);
    if (signers != null) { // or the training would run the jars that the server refuses
      environment.put("NATRIUM_TRAIN_SIGNERS", Path.of(signers).toAbsolutePath().toString());
    }
    String javaHome = System.getProperty("java.home");
    environment.put("NATRIUM_JAVA", javaHome);
    child.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    child.redirectOutput(ProcessBuilder.Redirect.DISCARD);
    child.redirectError(ProcessBuilder.Redirect.DISCARD);
    child.directory(home.toFile());
    return child.start();
  }
}
