package io.natrium.shared.log.tool;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.journal.HardLinks;
import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of a running store until they are copied. Hard links within the store are best:
 * they take no file descriptors, and the server does not adopt a segment that has one. A file that
 * cannot be linked, as on a read-only mount, is held open. Belongs to one thread.
 */
public final class PinnedFiles implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");
  private static final String PREFIX = "pinned-";
  private static final String LOCK = "PINS";

  /** Further files are copied by name. They are the oldest chunks of a large store. */
  private static final int MAX_OPEN = 3000;

  /** A backup locks its folder at once, so one that has no lock after this time is a leftover. */
  private static final Duration UNLOCKED = Duration.ofMinutes(1);

  private final Consumer<String> warnings;
  private final Path folder;
  private final Map<Path, Path> links = new HashMap<>();
  private final Map<Path, FileChannel> open = new HashMap<>();
  private @Nullable FileChannel lock;

  PinnedFiles(Path store, Consumer<String> warnings) {
    this.warnings = warnings;
    removeAbandoned(store);
    folder = store.resolve(PREFIX + UUID.randomUUID());
    try {
      Path draft = PrivateFiles.createDirectory(folder).resolve(LOCK + ".new");
      lock = PrivateFiles.open(draft, CREATE_NEW, WRITE);
      lock.lock();
      // If the backup is killed, the server has to remove the folder.
      FileOwnership ownership = new FileOwnership(store.resolve("journal"));
      ownership.handOver(Files.move(draft, folder.resolve(LOCK)));
      ownership.handOver(folder);
    } catch (IOException e) {
      LOG.debug("The backup cannot write to {}", store, e);
    }
  }

  /** Frees the space that the links of a killed backup hold. Blocks. */
  public static void removeAbandoned(Path store) {
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(store, PREFIX + "*")) {
      folders.forEach(PinnedFiles::removeIfAbandoned);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("Cannot look for the links of a former backup: {}", FailureText.of(e));
    }
  }

  private static void removeIfAbandoned(Path folder) {
    try {
      if (isAbandoned(folder)) {
        StoreBackup.clear(folder);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Cannot remove the links of a former backup: {}", FailureText.of(e));
    }
  }

  private static boolean isAbandoned(Path folder) throws IOException {
    if (Files.notExists(folder.resolve(LOCK))) {
      return folder.getFileName().toString().matches(PREFIX + "[0-9a-f-]{36}")
          && Files.getLastModifiedTime(folder).toInstant().plus(UNLOCKED).isBefore(Instant.now());
    }
    try (FileChannel channel = FileChannel.open(folder.resolve(LOCK))) {
      return channel.tryLock(0, Long.MAX_VALUE, true) != null;
    } catch (OverlappingFileLockException inThisProcess) {
      return false;
    }
  }

  void pin(Path file) throws IOException {
    Path link = folder.resolve("link-" + links.size());
    if (lock != null && HardLinks.tryLink(file, link)) {
      links.put(file, link);
    } else if (open.size() < MAX_OPEN) {
      open.put(file, FileChannel.open(file));
    }
  }

  /** Copies a file, and lets go of it so that the server can free its space. */
  void copy(Path file, Path target) throws IOException {
    try (FileChannel held = open.remove(file)) {
      if (held == null) {
        PrivateFiles.copy(links.getOrDefault(file, file), target);
      } else {
        PrivateFiles.copy(held, target);
      }
    }
    Path link = links.get(file);
    if (link != null) {
      try {
        Files.delete(link);
      } catch (IOException e) {
        LOG.debug("The link {} stays until the backup ends", link, e);
      }
    }
  }

  @Override
  public void close() {
    try {
      try (FileChannel held = lock) {
        for (FileChannel channel : open.values()) {
          channel.close();
        }
      }
      // Only now, because NFS, FUSE and Windows keep a deleted file in its folder while it is open.
      if (Files.exists(folder)) {
        StoreBackup.clear(folder);
      }
    } catch (IOException | UncheckedIOException e) {
      warnings.accept(
          "cannot remove "
              + FailureText.of(e)
              + "; the copy does not need it, and the next backup or start tries again");
    }
  }
}
