package io.natrium.jetstream;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reserves a directory for one server, against other processes and other servers in this one. The
 * store has a lock of its own, but only from its first stream on. Thread: one at a time.
 */
final class StoreClaim implements AutoCloseable {

  private final String property;
  private final FileChannel file;

  private StoreClaim(String property, FileChannel file) {
    this.property = property;
    this.file = file;
  }

  /** Makes the directory if there is none. Empty if another server has it. Blocks. */
  static Optional<StoreClaim> take(Path directory) throws IOException {
    PrivateFiles.createDirectories(directory);
    Path path = directory.toRealPath().resolve("natrium.lock");
    // Closing a second channel of the file would release this process's lock. The properties are
    // shared by all class loaders.
    String property = "natrium.store:" + path;
    if (System.getProperties().putIfAbsent(property, "") != null) {
      return Optional.empty();
    }
    StoreClaim claim;
    try {
      claim = new StoreClaim(property, PrivateFiles.open(path, CREATE, WRITE));
    } catch (IOException | RuntimeException e) {
      System.getProperties().remove(property);
      throw e;
    }
    return claim.lockOrClose() ? Optional.of(claim) : Optional.empty();
  }

  private boolean lockOrClose() throws IOException {
    boolean isLocked = false;
    try {
      isLocked = file.tryLock() != null;
      return isLocked;
    } catch (OverlappingFileLockException underAnotherName) {
      return false;
    } finally {
      if (!isLocked) {
        close();
      }
    }
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      System.getProperties().remove(property);
    }
  }
}
