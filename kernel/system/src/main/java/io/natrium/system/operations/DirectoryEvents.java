package io.natrium.system.operations;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the operating system reports a change in a directory. Owned by one thread. */
final class DirectoryEvents implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryEvents.class);

  /** Nobody reports what another machine writes to a network file system. */
  private static final long LONGEST_SECONDS = 30;

  private final Path directory;

  /** On macOS the JDK itself polls, and seldom. A small build polls to spare the JDK's thread. */
  private boolean available =
      !System.getProperty("os.name", "").startsWith("Mac")
          && !"poll".equals(System.getProperty("natrium.plugins.watch"));

  private @Nullable WatchService service;
  private @Nullable WatchKey key;

  DirectoryEvents(Path directory) {
    this.directory = directory;
  }

  /**
   * Waits until the directory may have changed since the last call; false at once if it cannot
   * tell.
   */
  boolean await() throws InterruptedException {
    if (!available || !wasRegistered() || service == null) {
      return false;
    }
    WatchKey changed = service.poll(LONGEST_SECONDS, TimeUnit.SECONDS);
    if (changed != null) {
      changed.pollEvents();
      changed.reset();
    }
    return true;
  }

  /** Registers each time, because the path may name another directory by now. */
  private boolean wasRegistered() {
    WatchKey former = key;
    try {
      if (service == null) {
        service = directory.getFileSystem().newWatchService();
      }
      key = directory.register(service, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY);
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("Changes of {} are not reported, so it is polled: {}", directory, e.toString());
      available = false;
      return false;
    }
    if (former != null && former != key) {
      former.cancel();
    }
    return former == key;
  }

  @Override
  public void close() {
    try {
      if (service != null) {
        service.close();
      }
    } catch (IOException e) {
      LOG.warn("The watch of {} cannot be closed: {}", directory, e.toString());
    }
  }
}
